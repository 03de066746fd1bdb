kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}}
    - {name: b, runAfter: [a], taskSpec: {steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: somebody deletes the child
delete: [run-a]
