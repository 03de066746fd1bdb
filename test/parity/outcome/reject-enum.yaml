# A param has an enum without the feature flag.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    params: [{name: p, default: a, enum: [a]}]
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
