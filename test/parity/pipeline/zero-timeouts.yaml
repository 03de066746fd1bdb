# Zero timeouts never expire, and childReferences follow the order of the spec.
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
  timeouts: {pipeline: 0s, tasks: 0s}
  pipelineSpec:
    tasks:
    - {name: b, runAfter: [a], taskRef: {name: show}, params: [{name: v, value: "b"}]}
    - {name: a, timeout: 0s, taskRef: {name: show}, params: [{name: v, value: "a"}]}
    finally:
    - {name: f, when: [{input: a, operator: in, values: [b]}], taskRef: {name: show}, params: [{name: v, value: "f"}]}
