# stepOverrides of a v1beta1 TaskRun makes the pod invalid.
apiVersion: tekton.dev/v1beta1
kind: TaskRun
metadata: {name: r}
spec:
  stepOverrides: [{name: s, resources: {requests: {memory: 128Mi}}}]
  taskSpec:
    steps:
    - {name: s, image: busybox, resources: {limits: {memory: 64Mi}}, script: 'echo ok'}
