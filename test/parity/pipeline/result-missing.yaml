# An unwritten result fails the run, and finally still runs.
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
    - {name: b, taskRef: {name: show}, params: [{name: v, value: "$(tasks.a.results.r)"}]}
    finally:
    - {name: f, taskRef: {name: show}, params: [{name: v, value: "$(tasks.status) $(tasks.b.status)"}]}
