# The node is not heard of for a while, and comes back: the run follows.
kind: TaskRun
metadata: {name: lost}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: sleep 9}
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
at: 60s
say: the node is lost, its pod in an unknown phase
pod:
  phase: Unknown
  reason: NodeLost
  containerStatuses:
  - {name: step-a, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
---
kind: Moment
at: 90s
say: the node is back
pod:
  phase: Running
  containerStatuses:
  - {name: step-a, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
---
kind: Moment
at: 95s
say: the step has ended
pod:
  phase: Succeeded
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 0, reason: Completed, startedAt: "2000-01-01T00:00:02Z", finishedAt: "2000-01-01T00:00:11Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
