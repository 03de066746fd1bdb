kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}}
    - {name: b, taskSpec: {steps: [{image: x}]}}
    - {name: c, runAfter: [b], taskSpec: {steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: somebody cancels one of the children by itself
end: {run-a: {reason: TaskRunCancelled}}
---
kind: Moment
at: 6s
say: the other ends
end: {run-b: {reason: Succeeded}}
