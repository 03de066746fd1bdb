# A container that a webhook has put into the pod would keep it running: it is
# stopped. That it ends badly then fails nothing.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: injected}
spec:
  taskSpec:
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 3s
say: the step has ended, the proxy has not
pod:
  phase: Running
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
  - {name: proxy, state: {running: {startedAt: "2000-01-01T00:00:01Z"}}}
---
kind: Moment
at: 5s
say: the pod is done
pod:
  phase: Failed
  reason: DeadlineExceeded
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}}
  - {name: proxy, state: {terminated: {exitCode: 137, reason: Error}}}
