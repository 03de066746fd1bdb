# A default refers to the result of an earlier task.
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
    params: [{name: p, default: $(tasks.a.results.r)}]
    tasks:
    - {name: a, taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["printf 'one' > $(results.r.path)"]}]}}
    - {name: t, runAfter: [a], taskRef: {name: show}, params: [{name: v, value: "$(params.p)"}]}
