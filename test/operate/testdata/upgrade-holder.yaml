apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: holder, annotations: {millrace.dev/concurrency-group: deploy}}
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps: [{name: s, image: busybox, script: "echo holding; until [ -e /tmp/go ]; do sleep 1; done"}]
