# A step requests more memory than its limit.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, computeResources: {requests: {memory: 128Mi}, limits: {memory: 64Mi}}, script: 'echo ok'}
