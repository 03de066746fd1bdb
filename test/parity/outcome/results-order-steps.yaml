# Results are written in neither declared nor alphabetical order.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: z}, {name: m}, {name: a}]
    steps:
    - {name: s, image: busybox, script: 'printf 1 > $(results.m.path)'}
    - {name: later, image: busybox, script: 'printf 2 > $(results.z.path); printf 3 > $(results.a.path)'}
