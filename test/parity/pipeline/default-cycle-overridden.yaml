# A run value breaks a cycle among defaults.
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
  params: [{name: b, value: given}]
  pipelineSpec:
    params: [{name: a, default: $(params.b)}, {name: b, default: $(params.a)}]
    tasks:
    - {name: t, taskRef: {name: show}, params: [{name: v, value: "$(params.a)"}]}
