# A v1beta1 PipelineRun has timeout and timeouts.
apiVersion: tekton.dev/v1beta1
kind: PipelineRun
metadata: {name: r}
spec:
  timeout: 1m
  timeouts: {pipeline: 1m}
  pipelineRef: {name: p}
