kind: PipelineRun
metadata: {name: run}
spec:
  timeouts: {pipeline: 3m, tasks: 1m, finally: 1m}
  pipelineSpec:
    tasks: [{name: a, taskSpec: {steps: [{image: x}]}}]
    finally: [{name: clean, taskSpec: {steps: [{image: x}]}}]
---
kind: Moment
at: 50s
say: the task ends in time
end: {run-a: {reason: Succeeded}}
---
kind: Moment
at: 100s
say: timeouts.tasks does not count during finally
---
kind: Moment
at: 110s
say: the time of finally is over
---
kind: Moment
at: 111s
say: its child has ended
end: {run-clean: {reason: TaskRunCancelled}}
