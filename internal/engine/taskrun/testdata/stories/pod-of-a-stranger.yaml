kind: TaskRun
metadata: {name: squatted}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 1s
say: a pod of somebody else has the name
gone: true
foreign: somebody-else
