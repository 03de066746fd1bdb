kind: TaskRun
metadata: {name: late}
spec:
  timeout: 10s
  taskSpec:
    steps:
    - {name: a, image: busybox, script: sleep 1}
    - {name: b, image: busybox, script: sleep 99}
---
kind: Moment
at: 2s
say: both containers run
pod:
  phase: Running
  containerStatuses:
  - {name: step-a, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
  - {name: step-b, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
---
kind: Moment
at: 10s
say: the time is up; the first step had ended, which nobody has written yet
pod:
  phase: Running
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
  - {name: step-b, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
---
kind: Moment
at: 11s
say: later
