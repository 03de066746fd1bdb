kind: PipelineRun
metadata: {name: run}
spec:
  timeouts: {pipeline: 1m}
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}}
---
kind: Moment
at: 60s
say: the time is over, and nothing is left to be begun
---
kind: Moment
at: 61s
say: the only child has ended
end: {run-a: {reason: TaskRunCancelled}}
