# A step uses artifacts without the feature flag.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo {} > $(step.artifacts.path)'}
