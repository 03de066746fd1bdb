# A pod is Pending until its last container has started. The first step runs
# already, and must not be run again when the pod vanishes.
kind: TaskRun
metadata: {name: half}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
    - {name: b, image: huge, script: exit 0}
---
kind: Moment
at: 2s
say: one runs, the other is being pulled
pod:
  phase: Pending
  containerStatuses:
  - {name: step-a, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
  - {name: step-b, state: {waiting: {reason: ContainerCreating}}}
---
kind: Moment
at: 3s
say: the pod is gone
gone: true
