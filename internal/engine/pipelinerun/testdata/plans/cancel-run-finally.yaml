kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}}
    - {name: c, runAfter: [a], taskSpec: {steps: [{image: x}]}}
    finally: [{name: clean, params: [{name: p, value: "$(tasks.a.status) $(tasks.c.status) $(tasks.status)"}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}]
---
kind: Moment
at: 5s
say: the user cancels the tasks
run: {spec: {status: CancelledRunFinally}}
---
kind: Moment
at: 6s
say: the task has ended
end: {run-a: {reason: TaskRunCancelled}}
---
kind: Moment
at: 9s
say: finally ends
end: {run-clean: {reason: Succeeded}}
