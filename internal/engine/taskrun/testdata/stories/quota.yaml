# A run that waits for quota does not use up its time: it begins when its pod can.
kind: TaskRun
metadata: {name: queueing}
spec:
  timeout: 1m
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 1s
say: the quota is used up
gone: true
refuse: {code: 403, reason: Forbidden, message: 'pods "queueing-pod" is forbidden: exceeded quota: q, requested: pods=1, used: pods=1, limited: pods=1'}
---
kind: Moment
at: 10m
say: it still is
---
kind: Moment
at: 20m
say: there is room
refuse: {}
---
kind: Moment
at: 1201s
say: the pod is seen
---
kind: Moment
at: 21m
say: the minute is over
