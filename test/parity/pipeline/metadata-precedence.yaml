# Metadata precedence is taskRunSpecs, run, Pipeline, embedded task.
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: p
  labels: {b: pipeline, c: pipeline}
  annotations: {results.tekton.dev/note: kept, chains.tekton.dev/note: run-only}
spec:
  tasks:
  - name: t
    taskSpec:
      metadata: {labels: {c: task, d: task}}
      steps: [{name: s, image: busybox, command: [echo, $(V0), $(V1), $(V2), $(V3), $(V4), $(V5)], env: [{name: V0, valueFrom: {fieldRef: {fieldPath: "metadata.labels['a']"}}}, {name: V1, valueFrom: {fieldRef: {fieldPath: "metadata.labels['b']"}}}, {name: V2, valueFrom: {fieldRef: {fieldPath: "metadata.labels['c']"}}}, {name: V3, valueFrom: {fieldRef: {fieldPath: "metadata.labels['d']"}}}, {name: V4, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['results.tekton.dev/note']"}}}, {name: V5, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['chains.tekton.dev/note']"}}}]}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r, labels: {a: run, b: run}}
spec:
  pipelineRef: {name: p}
  timeouts: {pipeline: 2h}
  taskRunSpecs: [{pipelineTaskName: t, metadata: {labels: {a: spec}}}]
