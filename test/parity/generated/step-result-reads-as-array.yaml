# A string step result looks like an array, and becomes a task result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r, value: $(steps.s.results.r)}]
    steps: [{name: s, image: busybox, results: [{name: r}], script: "printf '[\"x\"]' > $(step.results.r.path)"}]
