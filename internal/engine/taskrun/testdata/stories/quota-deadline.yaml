# A run waited for quota, which takes its start back, and its controller was away from
# when it had its pod until the kubelet had ended that at its deadline: it is out of time,
# though its status says nothing yet of when it began.
kind: TaskRun
metadata: {name: overdue}
spec:
  timeout: 10s
  taskSpec:
    steps:
    - {name: a, image: busybox, script: sleep 100}
---
kind: Moment
at: 1s
say: the quota is used up
gone: true
refuse: {code: 403, reason: Forbidden, message: 'pods "overdue-pod" is forbidden: exceeded quota: q, requested: pods=1, used: pods=1, limited: pods=1'}
---
kind: Moment
at: 20s
say: there is room
refuse: {}
---
kind: Moment
at: 60s
say: the controller is back
pod:
  phase: Failed
  reason: DeadlineExceeded
  message: Pod was active on the node longer than the specified deadline
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 137, reason: Error, startedAt: "2000-01-01T00:00:21Z", finishedAt: "2000-01-01T00:00:36Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:21.000Z","type":3}]'}}}
