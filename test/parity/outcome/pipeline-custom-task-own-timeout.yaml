# No controller enforces the timeout of a custom task.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  timeouts: {pipeline: 20s}
  pipelineSpec:
    tasks:
    - name: a
      timeout: 2s
      taskRef: {apiVersion: example.dev/v1, kind: Wait}
