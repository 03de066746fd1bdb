kind: TaskRun
metadata: {name: unwanted}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: sleep 99}
---
kind: Moment
at: 2s
say: the step runs
pod:
  phase: Running
  containerStatuses:
  - {name: step-a, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
---
kind: Moment
at: 3s
say: its user has enough
run: {spec: {status: TaskRunCancelled, statusMessage: a newer one runs}}
---
kind: Moment
at: 4s
say: later
