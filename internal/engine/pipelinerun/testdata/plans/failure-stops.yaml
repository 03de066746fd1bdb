kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}}
    - {name: b, taskSpec: {steps: [{image: x}]}}
    - {name: after-b, runAfter: [b], taskSpec: {steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: one task fails while another runs, which is waited for
end: {run-a: {reason: Failed}}
---
kind: Moment
at: 9s
say: the other one ends, and what would have followed it does not
end: {run-b: {reason: Succeeded}}
