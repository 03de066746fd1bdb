# lax: a v1beta1 Pipeline has conditions.
apiVersion: tekton.dev/v1beta1
kind: Pipeline
metadata: {name: p}
spec:
  tasks:
  - name: a
    conditions: [{conditionRef: c}]
    taskSpec:
      steps:
      - {name: s, image: busybox, script: 'echo ok'}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineRef: {name: p}
