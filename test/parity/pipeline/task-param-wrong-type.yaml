# A param of the wrong type fails the run before any task starts.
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
    tasks:
    - {name: t, taskRef: {name: show}, params: [{name: v, value: [a, b]}]}
