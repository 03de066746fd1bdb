kind: PipelineRun
metadata: {name: run}
spec:
  timeouts: {pipeline: 1m}
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}}
    - {name: b, runAfter: [a], taskSpec: {steps: [{image: x}]}}
    finally: [{name: clean, taskSpec: {steps: [{image: x}]}}]
---
kind: Moment
at: 60s
say: the time is over
---
kind: Moment
at: 61s
say: the child has ended
end: {run-a: {reason: TaskRunCancelled}}
