kind: TaskRun
metadata: {name: goes-on}
spec:
  taskSpec:
    steps:
    - {name: may-fail, image: busybox, script: exit 7, onError: continue, stdoutConfig: {path: /workspace/out}}
    - {name: then, image: busybox, script: exit 0}
---
kind: Moment
at: 2s
say: the first step failed, and the second ran
pod:
  phase: Succeeded
  containerStatuses:
  - name: step-may-fail
    state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3},{"key":"ExitCode","value":"7","type":3}]'}}
  - name: step-then
    state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
