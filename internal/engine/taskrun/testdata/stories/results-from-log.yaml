# results-from sidecar-logs: a container of its own prints the results of all steps
# when they have ended, and the run waits for it. The log is read once.
kind: Config
resultsFrom: sidecar-logs
maxResultSize: 100000
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: talkative}
spec:
  taskSpec:
    results: [{name: text}, {name: list, type: array}, {name: from-step, value: $(steps.b.results.own)}]
    steps:
    - {name: a, image: busybox:1, script: x}
    - {name: b, image: busybox:1, script: x, results: [{name: own}]}
---
kind: Moment
at: 5s
say: the steps have ended, the printer has not
pod:
  phase: Running
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
  - {name: step-b, state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
  - {name: sidecar-tekton-log-results, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
---
kind: Moment
at: 6s
say: it has
pod:
  phase: Running
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
  - {name: step-b, state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
  - {name: sidecar-tekton-log-results, state: {terminated: {exitCode: 0, reason: Completed}}}
log: |
  entrypoint: result x is left out: it is a link
  {"name":"text","value":"la"}
  {"name":"text","value":"rge\n"}
  {"name":"list","value":"[\"a\"]"}
  {"name":"undeclared","value":"x"}
  {"step":"step-b","name":"own","value":"mine"}
