# A PipelineRun times out while it waits for a resolver.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  timeouts: {pipeline: 8s}
  pipelineRef: {resolver: absent}
