# When no attempt is left the last failure is the run's.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: doomed}
spec:
  retries: 1
  taskSpec:
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 3s
say: the pod of the first attempt is deleted while it runs
pod:
  phase: Running
  containerStatuses: [{name: step-a, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}]
---
kind: Moment
at: 4s
say: and is gone
gone: true
---
kind: Moment
at: 5s
say: the second attempt begins
---
kind: Moment
at: 8s
say: and fails
pod:
  phase: Failed
  reason: Evicted
  message: The node was low on resource memory.
