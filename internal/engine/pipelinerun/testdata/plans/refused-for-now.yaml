kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: first, taskSpec: {steps: [{image: x}]}}
    - {name: a, runAfter: [first], taskSpec: {steps: [{image: x}]}}
    - {name: b, runAfter: [first], taskSpec: {steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: the next two do not fit the quota
refuse: {run-a: "exceeded quota: count/taskruns", run-b: "exceeded quota: count/taskruns"}
end: {run-first: {reason: Succeeded}}
---
kind: Moment
at: 10s
say: now they do
refuse: {run-a: "", run-b: ""}
