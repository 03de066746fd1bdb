# Every attempt fails and writes its number as a result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  retries: 2
  taskSpec:
    results: [{name: r}]
    steps:
    - {name: s, image: busybox, script: 'printf n$(context.task.retry-count) > $(results.r.path); exit 2'}
