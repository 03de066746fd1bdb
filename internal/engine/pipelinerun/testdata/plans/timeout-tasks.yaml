kind: PipelineRun
metadata: {name: run}
spec:
  timeouts: {pipeline: 3m, tasks: 1m}
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}}
    - {name: b, runAfter: [a], taskSpec: {steps: [{image: x}]}}
    finally: [{name: clean, params: [{name: p, value: "$(tasks.a.status) $(tasks.status)"}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}]
---
kind: Moment
at: 60s
say: the time of the tasks is over
---
kind: Moment
at: 61s
say: the child has ended, and finally runs all the same
end: {run-a: {reason: TaskRunCancelled}}
---
kind: Moment
at: 70s
say: finally ends
end: {run-clean: {reason: Succeeded}}
