apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: src}
spec:
  pipelineSpec:
    tasks:
    - {name: build, taskSpec: {steps: [{name: s, image: alpine, script: "echo build"}]}}
    - {name: test, runAfter: [build], taskSpec: {steps: [{name: s, image: alpine, script: "exit 1"}]}}
