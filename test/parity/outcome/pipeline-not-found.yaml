# A PipelineRun refers to a Pipeline that does not exist.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineRef: {name: absent}
