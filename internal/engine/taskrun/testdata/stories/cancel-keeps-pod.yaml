# keep-pod-on-cancel: the containers are stopped, and the pod stays with its logs.
kind: Config
keepPodOnCancel: true
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: kept}
spec:
  taskSpec:
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 3s
say: the step runs
pod:
  phase: Running
  containerStatuses: [{name: step-a, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}]
---
kind: Moment
at: 4s
say: the run is cancelled
run: {spec: {status: TaskRunCancelled, statusMessage: wrong branch}}
---
kind: Moment
at: 5s
say: later
