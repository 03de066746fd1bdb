# A pipeline task reads past the end of an array param.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec:
  params: [{name: p, type: string}]
  steps:
  - {name: s, image: busybox, script: 'echo $(params.p)'}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    params: [{name: list, type: array, default: [a]}]
    tasks:
    - name: a
      taskRef: {name: t}
      params: [{name: p, value: "$(params.list[2])"}]
