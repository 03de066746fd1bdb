# An embedded pipeline is labelled with the generateName prefix.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: show}
spec:
  params: [{name: v}]
  steps: [{name: s, image: busybox, command: [echo], args: ["$(params.v)"]}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {generateName: nightly-}
spec:
  pipelineSpec:
    tasks:
    - {name: t, taskSpec: {steps: [{name: s, image: busybox, command: [echo, $(V0)], env: [{name: V0, valueFrom: {fieldRef: {fieldPath: "metadata.labels['tekton.dev/pipeline']"}}}]}]}}
    - {name: u, taskRef: {name: show}, params: [{name: v, value: "$(context.pipeline.name)"}]}
