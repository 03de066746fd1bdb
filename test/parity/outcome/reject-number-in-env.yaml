# An environment variable has an unquoted number.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, env: [{name: A, value: 1}], script: 'echo ok'}
