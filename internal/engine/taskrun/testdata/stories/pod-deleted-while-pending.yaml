# The pod is deleted before its step has begun. The kubelet reports it failed on
# its way out; that is no failure of the run, which gets another pod.
kind: TaskRun
metadata: {name: preempted}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 2s
say: something more important needs the room
deleting: 30
pod:
  phase: Failed
  conditions:
  - {type: DisruptionTarget, status: "True", reason: PreemptionByScheduler, message: "default-scheduler: preempting"}
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 137, reason: ContainerStatusUnknown, message: The container could not be located when the pod was deleted}}}
---
kind: Moment
at: 3s
say: the pod is gone
gone: true
