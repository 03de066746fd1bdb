# A run waited for quota, which takes its start back, and is cancelled as soon as it
# has its pod, before it could say so: its end names the pod, and when it began.
kind: TaskRun
metadata: {name: queueing}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: sleep 100}
---
kind: Moment
at: 1s
say: the quota is used up
gone: true
refuse: {code: 403, reason: Forbidden, message: 'pods "queueing-pod" is forbidden: exceeded quota: q, requested: pods=1, used: pods=1, limited: pods=1'}
---
kind: Moment
at: 20s
say: there is room
refuse: {}
---
kind: Moment
at: 25s
say: the user has had enough
run: {spec: {status: TaskRunCancelled}}
pod:
  phase: Running
  containerStatuses:
  - {name: step-a, state: {running: {startedAt: "2000-01-01T00:00:21Z"}}}
