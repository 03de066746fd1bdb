kind: PipelineRun
metadata: {name: run}
spec:
  timeouts: {pipeline: 3h, finally: 10m}
  taskRunSpecs: [{pipelineTaskName: both, timeout: 7m}]
  pipelineSpec:
    tasks:
    - {name: budget, taskSpec: {steps: [{image: x}]}}
    - {name: own, timeout: 5m, taskSpec: {steps: [{image: x}]}}
    - {name: both, timeout: 5m, taskSpec: {steps: [{image: x}]}}
