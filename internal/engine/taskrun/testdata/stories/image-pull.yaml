kind: TaskRun
metadata: {name: typo}
spec:
  taskSpec:
    steps:
    - {name: a, image: bussybox, script: exit 0}
---
kind: Moment
at: 2s
say: the first pull fails
pod:
  phase: Pending
  containerStatuses:
  - {name: step-a, image: bussybox, state: {waiting: {reason: ErrImagePull, message: "bussybox: not found"}}}
---
kind: Moment
at: 3s
say: the kubelet backs off
pod:
  phase: Pending
  containerStatuses:
  - {name: step-a, image: bussybox, state: {waiting: {reason: ImagePullBackOff, message: "Back-off pulling image \"bussybox\""}}}
