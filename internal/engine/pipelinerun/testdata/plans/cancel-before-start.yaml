kind: PipelineRun
metadata: {name: run}
spec:
  status: Cancelled
  pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: x}]}}]}
