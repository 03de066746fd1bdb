# A cycle among a StepAction's defaults fails the run.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: action}
spec:
  params:
  - {name: a, default: $(params.b)}
  - {name: b, default: $(params.a)}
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
