kind: TaskRun
metadata: {name: large}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 1s
say: no node has room
pod:
  phase: Pending
  conditions:
  - {type: PodScheduled, status: "False", reason: Unschedulable, message: "0/1 nodes are available: 1 Insufficient cpu."}
---
kind: Moment
at: 2s
say: one has
pod:
  phase: Pending
  conditions:
  - {type: PodScheduled, status: "True"}
