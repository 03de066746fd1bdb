# What a step has found is told as soon as it has ended, while others run yet: a step
# that has ended is not written again.
kind: TaskRun
metadata: {name: finds}
spec:
  taskSpec:
    results: [{name: seen, value: $(steps.look.results.colour)}]
    steps:
    - {name: look, image: busybox, command: [look], results: [{name: colour}]}
    - {name: tell, image: busybox, command: [tell], args: [$(steps.look.results.colour)]}
---
kind: Moment
at: 2s
say: the first step has ended, and the second runs
pod:
  phase: Running
  containerStatuses:
  - name: step-look
    state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"colour","value":"red","type":4},{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
  - name: step-tell
    state: {running: {startedAt: "2000-01-01T00:00:02Z"}}
---
kind: Moment
at: 4s
say: both have
pod:
  phase: Succeeded
  containerStatuses:
  - name: step-look
    state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"colour","value":"red","type":4},{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
  - name: step-tell
    state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}
