# A default that refers to an undefined param fails the run.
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
  pipelineSpec:
    params: [{name: a, default: $(params.absent)}]
    tasks:
    - {name: t, taskRef: {name: show}, params: [{name: v, value: "$(params.a)"}]}
