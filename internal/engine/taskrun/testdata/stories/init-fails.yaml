kind: Config
mode: init-container
---
kind: TaskRun
metadata: {name: unprepared}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 3s
say: the init container fails
pod:
  phase: Failed
  initContainerStatuses:
  - {name: prepare, state: {terminated: {exitCode: 1, reason: Error}}}
  containerStatuses:
  - {name: step-a, state: {waiting: {reason: PodInitializing}}}
