# A run value refers to another param of a referenced Pipeline.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: show}
spec:
  params: [{name: v}]
  steps: [{name: s, image: busybox, command: [echo], args: ["$(params.v)"]}]
---
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: p}
spec:
  params: [{name: image}, {name: registry, default: local}]
  tasks:
  - {name: a, taskRef: {name: show}, params: [{name: v, value: "first"}]}
  - {name: t, runAfter: [a], taskRef: {name: show}, params: [{name: v, value: "$(params.image)"}]}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: image, value: $(params.registry)/app}]
  pipelineRef: {name: p}
