kind: TaskRun
metadata: {name: bad-name}
spec:
  taskSpec:
    steps:
    - {name: a, image: "Not An Image", script: exit 0}
---
kind: Moment
at: 2s
say: the kubelet cannot read the name
pod:
  phase: Pending
  containerStatuses:
  - {name: step-a, image: "Not An Image", state: {waiting: {reason: InvalidImageName, message: "Failed to apply default image tag \"Not An Image\": couldn't parse image name"}}}
