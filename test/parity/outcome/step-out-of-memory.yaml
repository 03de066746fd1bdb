# A step exceeds its memory limit.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, computeResources: {limits: {memory: 48Mi}}, script: 'exec tail /dev/zero'}
