# A step requests 1GB of memory.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, computeResources: {requests: {memory: 1GB}}, script: 'echo ok'}
