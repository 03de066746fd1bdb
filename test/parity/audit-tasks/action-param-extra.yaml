# A step passes a param that its StepAction does not declare.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: a}
spec: {image: busybox, command: [echo]}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, ref: {name: a}, params: [{name: p, value: x}]}
