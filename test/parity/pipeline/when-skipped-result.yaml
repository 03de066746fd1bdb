# A guard on a skipped task's result: dependents run after in, but not after notin.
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
    - {name: a, when: [{input: a, operator: in, values: [b]}], taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [echo], args: ["no result"]}]}}
    - {name: b, when: [{input: $(tasks.a.results.r), operator: in, values: [go]}], taskRef: {name: show}, params: [{name: v, value: "b"}]}
    - {name: c, runAfter: [b], taskRef: {name: show}, params: [{name: v, value: "c"}]}
    - {name: d, when: [{input: $(tasks.a.results.r), operator: notin, values: [go]}], taskRef: {name: show}, params: [{name: v, value: "d"}]}
    - {name: e, runAfter: [d], taskRef: {name: show}, params: [{name: v, value: "e"}]}
