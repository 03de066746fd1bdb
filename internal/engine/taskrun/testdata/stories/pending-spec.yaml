kind: TaskRun
metadata: {name: held}
spec:
  status: TaskRunPending
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 3h
say: nothing; held runs do not time out
---
kind: Moment
at: 4h
say: its user lets it go
run: {spec: {status: null}}
