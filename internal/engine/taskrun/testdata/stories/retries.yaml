# Each attempt has its own pod, time and number; the failed ones are filed away. The
# task is the one that was written down at first.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: stubborn}
spec:
  retries: 2
  timeout: 10s
  taskSpec:
    results: [{name: r}]
    steps: [{name: a, image: busybox:1, script: try $(context.task.retry-count)}]
---
kind: Moment
at: 3s
say: the first attempt fails
pod:
  phase: Running
  containerStatuses:
  - name: step-a
    state: {terminated: {exitCode: 1, reason: Error, startedAt: "2000-01-01T00:00:02Z", finishedAt: "2000-01-01T00:00:03Z",
      message: '[{"key":"r","value":"x","type":1},{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}
---
kind: Moment
at: 4s
say: the next one begins
---
kind: Moment
at: 5s
say: and runs
pod:
  phase: Running
  containerStatuses: [{name: step-a, state: {running: {startedAt: "2000-01-01T00:00:05Z"}}}]
---
kind: Moment
at: 14s
say: the second attempt has had its time
---
kind: Moment
at: 15s
say: the third begins
---
kind: Moment
at: 20s
say: and succeeds
pod:
  phase: Succeeded
  containerStatuses:
  - name: step-a
    state: {terminated: {exitCode: 0, reason: Completed, startedAt: "2000-01-01T00:00:16Z", finishedAt: "2000-01-01T00:00:18Z",
      message: '[{"key":"r","value":"y","type":1},{"key":"StartedAt","value":"2000-01-01T00:00:16.000Z","type":3}]'}}
