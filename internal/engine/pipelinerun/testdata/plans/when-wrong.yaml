kind: Config
cel: true
---
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: runs, taskSpec: {steps: [{image: x}]}}
    - {name: wrong, runAfter: [first], when: [{cel: "1/0 == 1"}], taskSpec: {steps: [{image: x}]}}
    - {name: first, taskSpec: {steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: it is the turn of the task whose expression cannot be evaluated
end: {run-first: {reason: Succeeded}}
