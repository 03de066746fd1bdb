# Somebody's pod has the name, and is being deleted, which a finalizer holds up. It
# is waited for, with a word about it once that takes long; then the run starts.
kind: TaskRun
metadata: {name: patient}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 1s
say: a stranger's pod has the name, and is leaving
gone: true
foreign: stranger
deleting: 0
---
kind: Moment
at: 10s
say: it has not gone
deleting: 0
---
kind: Moment
at: 60s
say: it is gone
gone: true
