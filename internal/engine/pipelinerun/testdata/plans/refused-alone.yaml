kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}}
    - {name: b, taskSpec: {steps: [{image: x}]}}
    - {name: first, taskSpec: {steps: [{image: x}]}}
    - {name: fan, runAfter: [first], matrix: {params: [{name: os, value: [l, m, o]}]}, taskSpec: {params: [{name: os}], steps: [{image: x}]}}
---
kind: Moment
at: 1s
say: a webhook denies one of three; the others are made
refuse: {run-fan-1: "denied the request: not this one"}
end: {run-first: {reason: Succeeded}}
---
kind: Moment
at: 3s
say: another task fails, and what is lacking is not made any more
end: {run-b: {reason: Failed}}
---
kind: Moment
at: 4s
say: the two end
refuse: {run-fan-1: ""}
end: {run-fan-0: {reason: Succeeded}, run-fan-2: {reason: Succeeded}, run-a: {reason: Succeeded}}
