# The step had failed by itself before somebody cleaned up; that is the cause.
kind: TaskRun
metadata: {name: cleaned}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 5}
---
kind: Moment
at: 30s
say: all of it is seen at once
deleting: 0
pod:
  phase: Failed
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 5, reason: Error, finishedAt: "2000-01-01T00:00:05Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
