# A result that looks like a pipeline variable reaches the next task unchanged.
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
    - {name: a, taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["printf '$%s' '(context.pipelineRun.name)' > $(results.r.path)"]}]}}
    - {name: t, taskRef: {name: show}, params: [{name: v, value: "$(tasks.a.results.r)"}]}
