# A cluster reference omits name.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineRef:
    resolver: cluster
    params:
    - {name: kind, value: "pipeline"}
    - {name: namespace, value: "$(context.pipelineRun.namespace)"}
