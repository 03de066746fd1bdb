# The pod is deleted before the run completes, because a new process would not find it.
kind: TaskRun
metadata: {name: hidden}
spec:
  taskSpec:
    steps:
    - {name: a, image: "Not An Image", script: exit 0}
---
kind: Moment
at: 1s
say: the labels are removed
unlabeled: true
---
kind: Moment
at: 2s
say: the pod cannot start
pod:
  phase: Pending
  containerStatuses:
  - {name: step-a, image: "Not An Image", state: {waiting: {reason: InvalidImageName, message: "couldn't parse image name"}}}
