# A StepAction's defaults refer to its other params.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: action}
spec:
  params:
  - {name: c, default: $(params.a)+$(params.b)}
  - {name: b, default: $(params.a)/b}
  - {name: a, default: base}
  image: busybox
  command: [echo]
  args: [$(params.c)]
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
      - {name: a, value: given}
