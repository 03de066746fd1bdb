# expect: Succeeded=False reason=PipelineRunTimeout message="failed to finish within"
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {generateName: pipeline-time-is-up-}
spec:
  timeouts: {pipeline: 4s}
  pipelineSpec:
    tasks:
    - {name: sleeps, taskSpec: {steps: [{image: busybox, script: sleep 60}]}}
