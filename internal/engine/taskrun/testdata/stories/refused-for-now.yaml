# A missing ServiceAccount and a denial share one grace period, after which the run fails.
kind: TaskRun
metadata: {name: refused}
spec:
  timeout: 1h
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 1s
say: the ServiceAccount is missing
gone: true
refuse: {code: 403, reason: Forbidden, message: 'pods "refused-pod" is forbidden: error looking up service account default/x: serviceaccount "x" not found'}
---
kind: Moment
at: 2s
say: a webhook says No
refuse: {code: 400, reason: BadRequest, message: 'admission webhook "policy.example.com" denied the request: no latest tags'}
---
kind: Moment
at: 61s
say: the grace period is over
refuse: {code: 400, reason: BadRequest, message: 'admission webhook "policy.example.com" denied the request: no latest tags'}
