# A StepAction reads past the end of an array param.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: a}
spec: {params: [{name: p, type: array}], image: busybox, command: [echo, '$(params.p[3])']}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, ref: {name: a}, params: [{name: p, value: [x]}]}
