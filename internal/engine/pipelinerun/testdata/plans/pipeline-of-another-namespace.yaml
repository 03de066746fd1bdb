kind: Pipeline
metadata: {name: release, namespace: shared, uid: of-the-pipeline}
spec:
  tasks: [{name: build, taskRef: {resolver: cluster, params: [{name: kind, value: task}, {name: name, value: "$(params.what)"}, {name: namespace, value: shared}]}}]
---
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineRef: {resolver: cluster, params: [{name: kind, value: pipeline}, {name: name, value: release}, {name: namespace, value: shared}]}
  params: [{name: what, value: builder}]
