# stepSpecs names a step that the task lacks; taskRunSpecs names a task that the pipeline lacks
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  taskRunSpecs:
  - pipelineTaskName: a
    stepSpecs:
    - name: renamed
      computeResources:
        limits:
          memory: 200Mi
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          script: echo a
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: q
spec:
  taskRunSpecs:
  - pipelineTaskName: renamed
    serviceAccountName: default
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          script: echo a
