kind: TaskRun
metadata: {name: invalid}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0, volumeMounts: [{name: nowhere, mountPath: /x}]}
---
kind: Moment
at: 1s
say: the pod is wrong in itself
gone: true
refuse: {code: 422, reason: Invalid, message: 'Pod "invalid-pod" is invalid: spec.containers[0].volumeMounts[0].name: Not found: "nowhere"'}
