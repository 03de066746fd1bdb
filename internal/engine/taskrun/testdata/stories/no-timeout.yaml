# "0" is no time-out: nothing is asked to look again for it.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: endless}
spec:
  timeout: "0"
  taskSpec:
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 100h
say: the step has been running for days
pod:
  phase: Running
  containerStatuses: [{name: step-a, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}]
---
kind: Moment
at: 200h
say: and goes on
