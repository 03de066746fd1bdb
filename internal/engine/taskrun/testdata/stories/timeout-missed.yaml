# The controller was away while the pod ended in time. The run is judged by its
# pod, not by when somebody looked.
kind: TaskRun
metadata: {name: unseen}
spec:
  timeout: 10s
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 1h
say: the controller comes back
pod:
  phase: Succeeded
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 0, reason: Completed, finishedAt: "2000-01-01T00:00:09Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
