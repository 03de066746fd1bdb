# The second of three steps fails. The third is skipped, and its exit status is
# not the cause.
kind: TaskRun
metadata: {name: fails}
spec:
  taskSpec:
    results: [{name: partial}]
    steps:
    - {name: ok, image: busybox, script: exit 0}
    - {name: bad, image: busybox, script: exit 3}
    - {image: busybox, script: exit 0}
---
kind: Moment
at: 2s
say: the first step has ended, the kubelet lists containers in an order of its own
pod:
  phase: Running
  containerStatuses:
  - name: step-unnamed-2
    state: {running: {startedAt: "2000-01-01T00:00:01Z"}}
  - name: step-bad
    state: {running: {startedAt: "2000-01-01T00:00:01Z"}}
  - name: step-ok
    state: {terminated: {exitCode: 0, reason: Completed, finishedAt: "2000-01-01T00:00:02Z", message: '[{"key":"partial","value":"half","type":1},{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
---
kind: Moment
at: 3s
say: the second step has failed, and the third has not heard of it yet
pod:
  phase: Running
  containerStatuses:
  - name: step-ok
    state: {terminated: {exitCode: 0, reason: Completed, finishedAt: "2000-01-01T00:00:02Z", message: '[{"key":"partial","value":"half","type":1},{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
  - name: step-bad
    state: {terminated: {exitCode: 3, reason: Error, finishedAt: "2000-01-01T00:00:03Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}
  - name: step-unnamed-2
    state: {running: {startedAt: "2000-01-01T00:00:01Z"}}
---
kind: Moment
at: 4s
say: the pod has failed
pod:
  phase: Failed
  containerStatuses:
  - name: step-ok
    state: {terminated: {exitCode: 0, reason: Completed, finishedAt: "2000-01-01T00:00:02Z", message: '[{"key":"partial","value":"half","type":1},{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
  - name: step-bad
    state: {terminated: {exitCode: 3, reason: Error, finishedAt: "2000-01-01T00:00:03Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}
  - name: step-unnamed-2
    state: {terminated: {exitCode: 1, reason: Error, finishedAt: "2000-01-01T00:00:03Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:03.000Z","type":3},{"key":"Reason","value":"Skipped","type":3}]'}}
