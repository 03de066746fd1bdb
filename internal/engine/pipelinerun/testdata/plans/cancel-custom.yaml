kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec: {tasks: [{name: wait, taskRef: {apiVersion: example.dev/v1, kind: Wait}}]}
---
kind: Moment
at: 6s
say: the user cancels, and nobody may be there to end the CustomRun
run: {spec: {status: Cancelled}}
