# A guard on an unwritten result skips the task and lets dependents run.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: show}
spec:
  params: [{name: v}]
  steps: [{name: s, image: busybox, command: [echo], args: ["$(params.v)"]}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [echo], args: ["no result"]}]}}
    - {name: b, when: [{input: $(tasks.a.results.r), operator: in, values: [go]}], taskRef: {name: show}, params: [{name: v, value: "b"}]}
    - {name: c, runAfter: [b], taskRef: {name: show}, params: [{name: v, value: "c"}]}
