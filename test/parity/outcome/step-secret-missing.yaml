# A step reads a variable from a Secret that does not exist.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, env: [{name: A, valueFrom: {secretKeyRef: {name: absent, key: k}}}], script: 'echo ok'}
