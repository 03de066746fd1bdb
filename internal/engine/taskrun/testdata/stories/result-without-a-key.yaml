# An object that lacks a key which the task has declared.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: keyless}
spec:
  taskSpec:
    results:
    - {name: image, type: object, properties: {url: {}, digest: {}}}
    steps:
    - name: make
      image: busybox:1
      script: echo
---
kind: Moment
at: 5s
say: the step has written one key of two
pod:
  phase: Succeeded
  containerStatuses:
  - name: step-make
    state: {terminated: {exitCode: 0, reason: Completed, startedAt: "2000-01-01T00:00:01Z", finishedAt: "2000-01-01T00:00:02Z",
      message: '[{"key":"image","value":"{\"url\":\"u\"}","type":1},{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
