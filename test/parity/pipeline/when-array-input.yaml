# An array result as when input is compared as JSON.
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
    - {name: a, taskSpec: {results: [{name: r, type: array}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["printf '[\"p\",\"q\"]' > $(results.r.path)"]}]}}
    - {name: t, when: [{input: "$(tasks.a.results.r[*])", operator: in, values: ['["p","q"]']}], taskRef: {name: show}, params: [{name: v, value: "ran"}]}
