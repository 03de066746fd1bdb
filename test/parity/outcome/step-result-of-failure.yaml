# A failed step writes a step result that a Task result names.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r, value: $(steps.s.results.x)}]
    steps:
    - {name: s, image: busybox, results: [{name: x}], script: 'printf x > $(step.results.x.path); exit 1'}
