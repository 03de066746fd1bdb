# lax: a step has an unknown field.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, colour: red, script: 'echo ok'}
