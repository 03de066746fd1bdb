# A TaskRun with retries is created cancelled.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  retries: 1
  status: TaskRunCancelled
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
