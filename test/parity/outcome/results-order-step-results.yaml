# Task results come from both files and step results.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: z, value: $(steps.s.results.x)}, {name: b}, {name: a}]
    steps:
    - {name: s, image: busybox, results: [{name: x}], script: 'printf 1 > $(step.results.x.path); printf 2 > $(results.b.path)'}
    - {name: later, image: busybox, script: 'printf 3 > $(results.a.path)'}
