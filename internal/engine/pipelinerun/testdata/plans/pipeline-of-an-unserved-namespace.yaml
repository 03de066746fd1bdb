# The controller serves one namespace, and the Pipeline is in another.
kind: Config
namespace: default
---
kind: Pipeline
metadata: {name: release, namespace: shared, uid: of-the-pipeline}
spec:
  tasks: [{name: build, taskSpec: {steps: [{image: x}]}}]
---
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineRef: {resolver: cluster, params: [{name: kind, value: pipeline}, {name: name, value: release}, {name: namespace, value: shared}]}
