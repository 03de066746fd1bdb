# An object param lacks a declared key.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec:
  params: [{name: p, properties: {a: {}, b: {}}}]
  steps:
  - {name: s, image: busybox, script: 'echo $(params.p.b)'}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskRef: {name: t}
  params: [{name: p, value: {a: x}}]
