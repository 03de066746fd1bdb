kind: TaskRun
metadata: {name: slow-step}
spec:
  timeout: "0"
  taskSpec:
    steps:
    - {name: slow, image: busybox, script: sleep 99, timeout: 1s}
---
kind: Moment
at: 2s
say: the step took longer than its own timeout; the run has none
pod:
  phase: Failed
  containerStatuses:
  - name: step-slow
    state: {terminated: {exitCode: 1, reason: Error, finishedAt: "2000-01-01T00:00:02Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3},{"key":"Reason","value":"TimeoutExceeded","type":3}]'}}
