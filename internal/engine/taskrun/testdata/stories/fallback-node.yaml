# A node whose runtime does not know image volumes starts the container without
# the mount, and finds nothing to execute. No step has run: the pod is replaced.
kind: TaskRun
metadata: {name: old-node}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
---
kind: Moment
at: 2s
say: there is no entrypoint in the container
pod:
  phase: Failed
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 128, reason: StartError, message: 'exec: "/tekton/bin/entrypoint": stat /tekton/bin/entrypoint: no such file or directory: unknown'}}}
---
kind: Moment
at: 3s
say: the pod is gone
