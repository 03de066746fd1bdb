kind: Config
mode: image-volume
---
kind: TaskRun
metadata: {name: uncreatable}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 2s
say: the runtime cannot create the container, and the mode allows no other way
pod:
  phase: Pending
  containerStatuses:
  - {name: step-a, state: {waiting: {reason: CreateContainerError, message: "failed to generate container spec"}}}
