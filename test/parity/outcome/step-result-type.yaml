# A step writes a string to an array step result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, results: [{name: x, type: array}], script: 'printf x > $(step.results.x.path)'}
