# The pod vanishes after a step had begun. The steps are not repeated in silence;
# the server has been asked whether the pod is really gone.
kind: TaskRun
metadata: {name: robbed}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: sleep 9}
---
kind: Moment
at: 2s
say: the step runs
pod:
  phase: Running
  containerStatuses:
  - {name: step-a, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
---
kind: Moment
at: 3s
say: the pod is gone
gone: true
