# A step passes an array for a string param without a default.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: a}
spec: {params: [{name: p}], image: busybox, command: [echo, 'x$(params.p)']}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, ref: {name: a}, params: [{name: p, value: [x]}]}
