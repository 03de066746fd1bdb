# Exit 137 with reason Error: the entrypoint itself was killed, and has not told
# the next step. Without help that step would wait until the time-out. The pod is
# stopped and kept, for its logs.
kind: TaskRun
metadata: {name: murdered}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: kill -9 1}
    - {name: b, image: busybox, script: exit 0}
---
kind: Moment
at: 3s
say: the first step is dead and the second waits
pod:
  phase: Running
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 137, reason: Error, startedAt: "2000-01-01T00:00:02Z", finishedAt: "2000-01-01T00:00:03Z"}}}
  - {name: step-b, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
---
kind: Moment
at: 4s
say: the kubelet has stopped the pod
