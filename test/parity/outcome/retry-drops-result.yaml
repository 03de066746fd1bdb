# Only the failed first attempt writes a result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  retries: 1
  taskSpec:
    results: [{name: r}]
    steps:
    - {name: s, image: busybox, script: '[ $(context.task.retry-count) = 1 ] || { printf x > $(results.r.path); exit 1; }'}
