apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: queued, annotations: {millrace.dev/concurrency-group: deploy}}
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps: [{name: s, image: busybox, script: "true"}]
