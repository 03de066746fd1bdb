# Defaults refer to other defaults and to run values, in any order.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: show}
spec:
  params: [{name: v}]
  steps: [{name: s, image: busybox, command: [echo], args: ["$(params.v)"]}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: a, value: given}]
  pipelineSpec:
    params: [{name: c, default: "$(params.b)/c"}, {name: b, default: "$(params.a)/b"}, {name: a, default: unused}]
    tasks:
    - {name: t, taskRef: {name: show}, params: [{name: v, value: "$(params.c)"}]}
