kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, when: [{input: x, operator: in, values: [x]}], displayName: A, taskSpec: {steps: [{image: x}]}}
    - {name: fan, matrix: {params: [{name: os, value: [l, m]}]}, taskSpec: {params: [{name: os}], steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: a controller has died before it wrote down what it had made
forget: [run-a, run-fan-0, run-fan-1]
---
kind: Moment
at: 6s
say: another one has died, and the run is cancelled before the next looks
forget: [run-a, run-fan-0, run-fan-1]
run: {spec: {status: Cancelled}}
