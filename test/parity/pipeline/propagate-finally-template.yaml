# A run value beats the default in a finally task's stepTemplate.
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
  params: [{name: p, value: run}]
  pipelineSpec:
    tasks:
    - {name: a, when: [{input: a, operator: in, values: [b]}], taskRef: {name: show}, params: [{name: v, value: "a"}]}
    finally:
    - {name: f, taskSpec: {params: [{name: p, default: inner}], stepTemplate: {env: [{name: P, value: $(params.p)}]}, steps: [{name: s, image: busybox, command: [sh, -c], args: ["echo $P"]}]}}
