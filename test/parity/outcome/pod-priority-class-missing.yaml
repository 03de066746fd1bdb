# The pod template names a PriorityClass that does not exist.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  podTemplate: {priorityClassName: absent}
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
