# Run values do not propagate into a referenced Task.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec: {params: [{name: p, default: task}], steps: [{name: s, image: busybox, command: [echo], args: ["$(params.p)"]}]}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: p, value: run}]
  pipelineSpec:
    tasks:
    - {name: t, taskRef: {name: t}}
