kind: PipelineRun
metadata: {name: run}
spec:
  timeouts: {pipeline: 1m}
  pipelineSpec:
    tasks: [{name: a, taskSpec: {steps: [{image: x}]}}]
---
kind: Moment
at: 90s
say: the controller was away; the child has ended meanwhile
end: {run-a: {reason: Succeeded}}
