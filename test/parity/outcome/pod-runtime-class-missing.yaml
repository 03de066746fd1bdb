# The pod template names a RuntimeClass that does not exist.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  podTemplate: {runtimeClassName: absent}
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
