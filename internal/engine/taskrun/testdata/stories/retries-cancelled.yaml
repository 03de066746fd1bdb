# A cancelled run has no further attempt, and one that is cancelled between two ends.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: called-off}
spec:
  retries: 3
  taskSpec:
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 3s
say: the first attempt fails, as one that cannot start its container
pod:
  phase: Pending
  containerStatuses: [{name: step-a, state: {waiting: {reason: InvalidImageName, message: no}}}]
---
kind: Moment
at: 4s
say: the run is cancelled before the next one has its pod
run: {spec: {status: TaskRunCancelled, statusMessage: not any more}}
