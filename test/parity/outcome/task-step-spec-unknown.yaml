# stepSpecs names a step that does not exist.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  stepSpecs: [{name: absent, computeResources: {requests: {cpu: 1m}}}]
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
