kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}}
    - {name: b, taskSpec: {steps: [{image: x}]}}
    - {name: c, runAfter: [a], taskSpec: {steps: [{image: x}]}}
    finally: [{name: clean, taskSpec: {steps: [{image: x}]}}]
---
kind: Moment
at: 5s
say: the user cancels everything
run: {spec: {status: Cancelled}}
---
kind: Moment
at: 6s
say: one of the children has ended
end: {run-a: {reason: TaskRunCancelled}}
---
kind: Moment
at: 7s
say: so has the other
end: {run-b: {reason: TaskRunCancelled}}
