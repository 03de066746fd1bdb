# lax: a PipelineRun has timeout instead of timeouts.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  timeout: 10m
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
