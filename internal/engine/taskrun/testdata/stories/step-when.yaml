# Conditions are looked at when it is the step's turn, by its entrypoint.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: conditional}
spec:
  params:
  - {name: mode, value: "$(steps.ask.results.answer)"}
  - {name: modes, value: [a, $(HOME)]}
  taskSpec:
    steps:
    - name: ask
      image: busybox:1
      results: [{name: answer}]
      script: printf yes > $(step.results.answer.path)
    - name: go
      image: busybox:1
      when:
      - {input: $(steps.ask.results.answer), operator: in, values: ["yes", "$(params.modes[*])"]}
      - {input: $(params.mode), operator: notin, values: ["x"]}
      script: echo goes
---
kind: Moment
at: 5s
say: the second step was skipped, and the run is a success
pod:
  phase: Succeeded
  containerStatuses:
  - name: step-ask
    state: {terminated: {exitCode: 0, reason: Completed, startedAt: "2000-01-01T00:00:01Z", finishedAt: "2000-01-01T00:00:02Z",
      message: '[{"key":"answer","value":"no","type":4},{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
  - name: step-go
    state: {terminated: {exitCode: 0, reason: Completed, startedAt: "2000-01-01T00:00:01Z", finishedAt: "2000-01-01T00:00:03Z",
      message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3},{"key":"Reason","value":"Skipped","type":3}]'}}
