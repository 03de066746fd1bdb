# default-imagepullbackoff-timeout lets a registry come back.
kind: Config
imagePullBackOffTimeout: 1m
---
kind: TaskRun
metadata: {name: patient}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 3s
say: the kubelet backs off
pod:
  phase: Pending
  startTime: "2000-01-01T00:00:01Z"
  containerStatuses:
  - {name: step-a, state: {waiting: {reason: ImagePullBackOff, message: Back-off pulling image}}}
---
kind: Moment
at: 61s
say: a minute has passed
