# The controller ended the pod of a run whose time was over, and crashed before it
# could say so. The pod ended in the very second of the deadline, and times of pods
# are in whole seconds: the run still took too long, nobody deleted it under us.
kind: TaskRun
metadata: {name: slow}
spec:
  timeout: 10s
  taskSpec:
    steps:
    - {name: a, image: busybox, script: sleep 100}
---
kind: Moment
at: 11s
say: the next controller finds the pod that the last one has ended
restart: true
deleting: 0
pod:
  phase: Failed
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 137, reason: Error, startedAt: "2000-01-01T00:00:01Z", finishedAt: "2000-01-01T00:00:10Z"}}}
