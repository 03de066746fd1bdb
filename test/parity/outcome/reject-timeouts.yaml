# timeouts.tasks exceeds timeouts.pipeline.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  timeouts: {pipeline: 1m, tasks: 2m}
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
