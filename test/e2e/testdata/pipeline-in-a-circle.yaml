# expect: refused message="cycle"
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {generateName: pipeline-in-a-circle-}
spec:
  pipelineSpec:
    tasks:
    - {name: a, runAfter: [b], taskSpec: {steps: [{image: busybox, script: "true"}]}}
    - {name: b, runAfter: [a], taskSpec: {steps: [{image: busybox, script: "true"}]}}
