# An ordinary start is not worth words until it takes long.
kind: TaskRun
metadata: {name: slow}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 1s
say: the volume is not there yet
pod:
  phase: Pending
  conditions:
  - {type: PodScheduled, status: "False", reason: Unschedulable, message: "pod has unbound immediate PersistentVolumeClaims"}
---
kind: Moment
at: 8s
say: it still is not
---
kind: Moment
at: 60s
say: the pod is scheduled, which causes no request
warning: 'FailedScheduling: pod has unbound immediate PersistentVolumeClaims'
pod:
  phase: Pending
  conditions: [{type: PodScheduled, status: "True", lastTransitionTime: "2000-01-01T00:01:00Z"}, {type: PodReadyToStartContainers, status: "False"}]
  containerStatuses: [{name: step-a, state: {waiting: {reason: ContainerCreating}}}]
---
kind: Moment
at: 65s
say: it has still not started, but the scheduler's warning no longer applies
