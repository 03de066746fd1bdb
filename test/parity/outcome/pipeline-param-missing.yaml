# A PipelineRun omits a required param.
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: p}
spec:
  params: [{name: p, type: string}]
  tasks:
  - name: a
    taskSpec:
      steps:
      - {name: s, image: busybox, script: 'echo ok'}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineRef: {name: p}
