# An empty value passed to a StepAction is the empty string.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: action}
spec:
  params:
  - {name: a, default: default}
  image: busybox
  command: [echo]
  args: ['[$(params.a)]']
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
      - {name: a, value: null}
