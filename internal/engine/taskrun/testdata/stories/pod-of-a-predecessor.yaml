# A run was deleted and another one created under its name. The pod of the first
# is never adopted; it is waited for, since the garbage collector takes it.
kind: TaskRun
metadata: {name: again}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 1s
say: the old pod is still there
gone: true
foreign: again
---
kind: Moment
at: 3s
say: it is gone
gone: true
