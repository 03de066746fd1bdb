# A step that lost a child to the out-of-memory killer fails, even if its shell
# then ended well.
kind: TaskRun
metadata: {name: hungry}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: "eat; true"}
---
kind: Moment
at: 3s
say: the step has ended
pod:
  phase: Succeeded
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 0, reason: OOMKilled, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
