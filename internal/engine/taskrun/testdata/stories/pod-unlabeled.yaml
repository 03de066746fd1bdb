# Somebody takes the labels off the pod. To the cache it is deleted; the server
# has it, so the run goes on, and asks now and then since no event will come.
kind: TaskRun
metadata: {name: stripped}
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
say: the labels are gone
unlabeled: true
