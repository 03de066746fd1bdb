kind: Config
alpha: true
---
kind: Pipeline
metadata: {name: p}
spec:
  tasks:
  - {name: first, taskSpec: {steps: [{image: x}]}}
  - {name: again, runAfter: [first], pipelineRef: {name: p}}
---
kind: PipelineRun
metadata: {name: run}
spec: {pipelineRef: {name: p}}
