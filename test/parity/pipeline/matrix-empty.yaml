# An empty matrix skips the task and its dependents.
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
    params: [{name: l, type: array, default: []}]
    tasks:
    - {name: m, taskRef: {name: show}, matrix: {params: [{name: v, value: "$(params.l[*])"}]}}
    - {name: t, runAfter: [m], taskRef: {name: show}, params: [{name: v, value: "t"}]}
