kind: TaskRun
metadata: {name: evicted}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: sleep 9}
---
kind: Moment
at: 3s
say: the node is short of memory
pod:
  phase: Failed
  reason: Evicted
  message: 'The node was low on resource: memory.'
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 137, reason: ContainerStatusUnknown, message: The container could not be located when the pod was terminated}}}
