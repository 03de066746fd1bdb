kind: PipelineRun
metadata: {name: run}
spec:
  status: PipelineRunPending
  pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: x}]}}]}
---
kind: Moment
at: 60s
say: the user lets it go
run: {spec: {status: null}}
