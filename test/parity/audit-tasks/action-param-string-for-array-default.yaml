# A step passes a string for an array param with a default.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: a}
spec: {params: [{name: p, type: array, default: [x]}], image: busybox, command: [echo, '$(params.p[*])']}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, ref: {name: a}, params: [{name: p, value: x}]}
