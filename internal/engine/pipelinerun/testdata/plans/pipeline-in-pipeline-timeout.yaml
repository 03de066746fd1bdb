kind: Config
alpha: true
---
kind: PipelineRun
metadata: {name: run}
spec:
  timeouts: {pipeline: 3h, tasks: 2h}
  pipelineSpec:
    tasks: [{name: inner, pipelineRef: {name: other}}]
    finally: [{name: clean, taskSpec: {steps: [{image: x}]}}]
---
kind: Moment
at: 2h
say: the time of the tasks is over
---
kind: Moment
at: 2h1m
say: the pipeline has ended
end: {run-inner: {reason: Cancelled}}
---
kind: Moment
at: 2h2m
say: and finally
end: {run-clean: {reason: Succeeded}}
