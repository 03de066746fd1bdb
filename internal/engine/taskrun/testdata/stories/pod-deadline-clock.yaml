# As in pod-deadline, and the clock of the node is an hour behind: the steps seem to have
# ended before they began, and well within their time.
kind: TaskRun
metadata: {name: overdue}
spec:
  timeout: 10s
  taskSpec:
    steps:
    - {name: a, image: busybox, script: sleep 9}
---
kind: Moment
at: 20s
say: the controller is back
pod:
  phase: Failed
  reason: DeadlineExceeded
  message: Pod was active on the node longer than the specified deadline
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 137, reason: Error, startedAt: "1999-12-31T23:00:02Z", finishedAt: "1999-12-31T23:00:15Z", message: '[{"key":"StartedAt","value":"1999-12-31T23:00:02.000Z","type":3}]'}}}
