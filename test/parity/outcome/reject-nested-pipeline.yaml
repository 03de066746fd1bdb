# A pipeline task is a Pipeline, without the alpha flag.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      pipelineRef: {name: p}
