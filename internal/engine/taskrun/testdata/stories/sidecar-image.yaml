# The image of a sidecar cannot be pulled.
kind: Config
images: {"nowhere:1": {missing: not found}}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: imageless-sidecar}
spec:
  taskSpec:
    sidecars: [{name: db, image: nowhere:1}]
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 3s
say: the kubelet backs off
pod:
  phase: Pending
  containerStatuses:
  - {name: sidecar-db, started: false, state: {waiting: {reason: ImagePullBackOff, message: no such image}}}
  - {name: step-a, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
