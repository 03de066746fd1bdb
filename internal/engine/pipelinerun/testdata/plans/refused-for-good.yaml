kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}}
    - {name: first, taskSpec: {steps: [{image: x}]}}
    - {name: b, runAfter: [first], taskSpec: {steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: the server will never take the next child
refuse: {run-b: "bad: no such field"}
end: {run-first: {reason: Succeeded}}
