# A step exceeds the maximum of a LimitRange.
apiVersion: v1
kind: LimitRange
metadata: {name: limits}
spec:
  limits: [{type: Container, max: {memory: 256Mi}}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, computeResources: {limits: {memory: 1Gi}}, script: 'echo ok'}
