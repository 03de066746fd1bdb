kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}}
    - {name: c, runAfter: [a], taskSpec: {steps: [{image: x}]}}
    finally: [{name: clean, taskSpec: {steps: [{image: x}]}}]
---
kind: Moment
at: 5s
say: the user wants no more tasks to begin
run: {spec: {status: StoppedRunFinally}}
---
kind: Moment
at: 6s
say: the task that ran has ended well
end: {run-a: {reason: Succeeded}}
---
kind: Moment
at: 9s
say: finally ends
end: {run-clean: {reason: Succeeded}}
