# A step omits a param that its StepAction requires.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: a}
spec: {params: [{name: p}], image: busybox, command: [echo, $(params.p)]}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, ref: {name: a}}
