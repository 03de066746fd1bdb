# A step writes an empty result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - {name: s, image: busybox, script: ': > $(results.r.path)'}
