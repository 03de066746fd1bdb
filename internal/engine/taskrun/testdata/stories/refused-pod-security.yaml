kind: TaskRun
metadata: {name: insecure}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 1s
say: the namespace has a stricter profile
gone: true
refuse: {code: 403, reason: Forbidden, message: 'pods "insecure-pod" is forbidden: violates PodSecurity "restricted:latest": allowPrivilegeEscalation != false'}
