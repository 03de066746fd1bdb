kind: TaskRun
metadata: {name: no-secret}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0, envFrom: [{secretRef: {name: nope}}]}
---
kind: Moment
at: 2s
say: the kubelet has not fetched it yet; that is no reason to fail
pod:
  phase: Pending
  containerStatuses:
  - {name: step-a, state: {waiting: {reason: CreateContainerConfigError, message: "failed to sync secret cache: timed out waiting for the condition"}}}
---
kind: Moment
at: 3s
say: there is no such Secret
pod:
  phase: Pending
  containerStatuses:
  - {name: step-a, state: {waiting: {reason: CreateContainerConfigError, message: 'secret "nope" not found'}}}
