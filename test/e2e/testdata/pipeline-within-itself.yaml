# expect: Succeeded=False reason=PipelineInvalidGraph message="pipeline-within-itself runs pipeline-within-itself"
# alpha: it has a nested pipeline.
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: pipeline-within-itself}
spec:
  tasks: [{name: again, pipelineRef: {name: pipeline-within-itself}}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {generateName: pipeline-within-itself-}
spec: {pipelineRef: {name: pipeline-within-itself}}
