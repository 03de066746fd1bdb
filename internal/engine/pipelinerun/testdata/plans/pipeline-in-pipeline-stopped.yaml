kind: Config
alpha: true
---
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: inner, pipelineRef: {name: other}}
    - {name: task, taskSpec: {steps: [{image: x}]}}
    finally:
    - {name: clean, pipelineRef: {name: cleaning}}
---
kind: Moment
at: 5s
say: a user lets it run out
run: {spec: {status: StoppedRunFinally}}
---
kind: Moment
at: 10s
say: that takes too long, and the user cancels the tasks
run: {spec: {status: CancelledRunFinally}}
---
kind: Moment
at: 15s
say: the task has stopped
end: {run-task: {reason: TaskRunCancelled}}
---
kind: Moment
at: 20s
say: so has the pipeline, with what it had in finally
end: {run-inner: {reason: Cancelled}}
---
kind: Moment
at: 25s
say: the user wants all of it to end
run: {spec: {status: Cancelled}}
---
kind: Moment
at: 30s
say: which it does
end: {run-clean: {reason: Cancelled}}
