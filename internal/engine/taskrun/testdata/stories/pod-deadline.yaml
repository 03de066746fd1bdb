# The controller was away when the time was over, and the kubelet ended the pod at
# its own, later deadline: the run says that it took too long, not that it failed.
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
  - {name: step-a, state: {terminated: {exitCode: 143, reason: Error, startedAt: "2000-01-01T00:00:02Z", finishedAt: "2000-01-01T00:00:15Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
