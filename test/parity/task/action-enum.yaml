# A StepAction's enum needs no feature flag.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: action}
spec:
  params:
  - name: a
    enum: [x]
  image: busybox
  command: [echo]
  args: [$(params.a)]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  taskSpec:
    steps:
    - name: use
      ref: {name: action}
      params:
      - {name: a, value: x}
