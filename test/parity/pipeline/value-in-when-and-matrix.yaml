# A default with a context variable is expanded in when and matrix.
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
    params: [{name: p, default: $(context.pipelineRun.name)}]
    tasks:
    - {name: t, taskRef: {name: show}, when: [{input: $(params.p), operator: in, values: [r]}], matrix: {params: [{name: v, value: [$(params.p)]}]}}
