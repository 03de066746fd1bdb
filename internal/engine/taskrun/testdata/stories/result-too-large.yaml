# A result that is larger than the administrator allows fails the run, by its name.
kind: Config
resultsFrom: sidecar-logs
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: overlarge}
spec:
  taskSpec:
    results: [{name: big}, {name: small}]
    steps:
    - {name: a, image: busybox:1, script: x}
---
kind: Moment
at: 6s
say: the step has left too much
pod:
  phase: Succeeded
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
  - {name: sidecar-tekton-log-results, state: {terminated: {exitCode: 0, reason: Completed}}}
log: |
  {"name":"big","size":1073741824}
  {"name":"small","value":"s"}
