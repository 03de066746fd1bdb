# An object result lacks a declared key.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r, properties: {a: {}, b: {}}}]
    steps:
    - {name: s, image: busybox, script: 'printf ''{"a":"x"}'' > $(results.r.path)'}
