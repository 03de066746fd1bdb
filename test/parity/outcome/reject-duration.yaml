# A timeout is given in days.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  timeout: 1d
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
