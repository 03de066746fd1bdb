# A result that is not what the task declares fails the run, though no step failed.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: wrongful}
spec:
  taskSpec:
    results:
    - {name: list, type: array}
    - {name: image, type: object, properties: {url: {}}}
    - {name: text}
    steps:
    - name: make
      image: busybox:1
      script: echo
---
kind: Moment
at: 5s
say: the step has written a text, and an array of numbers
pod:
  phase: Succeeded
  containerStatuses:
  - name: step-make
    state: {terminated: {exitCode: 0, reason: Completed, startedAt: "2000-01-01T00:00:01Z", finishedAt: "2000-01-01T00:00:02Z",
      message: '[{"key":"text","value":"fine","type":1},{"key":"list","value":"[1]","type":1},{"key":"image","value":"[\"u\"]","type":1},{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
