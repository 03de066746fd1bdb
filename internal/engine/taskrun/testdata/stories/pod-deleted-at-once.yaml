# A pod is deleted right after its step has begun: both are seen in one look. That
# the step had begun is written down, so that it does not run a second time.
kind: TaskRun
metadata: {name: hasty}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: deploy}
---
kind: Moment
at: 2s
say: the step runs, and the pod is to go
deleting: 30
pod:
  phase: Running
  containerStatuses:
  - {name: step-a, state: {running: {startedAt: "2000-01-01T00:00:01Z"}}}
---
kind: Moment
at: 3s
say: the pod is gone, and nobody saw how it ended
gone: true
