# No controller handles a custom task, so the PipelineRun times out.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  timeouts: {pipeline: 8s}
  pipelineSpec:
    tasks:
    - name: a
      taskRef: {apiVersion: example.dev/v1, kind: Wait}
