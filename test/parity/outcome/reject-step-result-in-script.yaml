# A script refers to a step result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, results: [{name: x}], script: 'echo ok'}
    - {name: later, image: busybox, script: 'echo $(steps.s.results.x)'}
