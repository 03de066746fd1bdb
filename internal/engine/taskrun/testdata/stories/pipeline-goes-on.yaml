# The pipeline of the run ignores its failure, which the reason says.
kind: TaskRun
metadata: {name: shaky, annotations: {pipeline.tekton.dev/pipeline-task-on-error: continue}}
spec:
  taskSpec:
    results: [{name: left}]
    steps: [{name: bad, image: busybox, script: exit 3}]
---
kind: Moment
at: 2s
say: the step fails, and has left a result
pod:
  phase: Failed
  containerStatuses:
  - name: step-bad
    state: {terminated: {exitCode: 3, reason: Error, finishedAt: "2000-01-01T00:00:02Z", message: '[{"key":"left","value":"half","type":1},{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
