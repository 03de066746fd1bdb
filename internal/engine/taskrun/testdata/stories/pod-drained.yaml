# The node is drained. While the pod is being deleted its steps may still end
# well, so the verdict waits for the pod.
kind: TaskRun
metadata: {name: drained}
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
say: the pod is to go
deleting: 30
pod:
  phase: Running
  conditions:
  - {type: DisruptionTarget, status: "True", reason: EvictionByEvictionAPI, message: "Eviction API: evicting"}
  containerStatuses:
  - {name: step-a, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
---
kind: Moment
at: 5s
say: the step was ended by it
deleting: 28
pod:
  phase: Failed
  conditions:
  - {type: DisruptionTarget, status: "True", reason: EvictionByEvictionAPI, message: "Eviction API: evicting"}
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 143, reason: Error, finishedAt: "2000-01-01T00:00:05Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3},{"key":"Signalled","value":"true","type":3}]'}}}
