# The name of a TaskRun is too long for a pod label.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: rrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrr}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
