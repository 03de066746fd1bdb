# finally sees ignored failures and skips tasks whose results are missing.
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
    params: [{name: e, default: continue}]
    tasks:
    - {name: s, when: [{input: a, operator: in, values: [b]}], taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [echo], args: ["no result"]}]}}
    - {name: a, onError: $(params.e), taskSpec: {steps: [{name: s, image: busybox, command: [sh, -c], args: ["exit 1"]}]}}
    finally:
    - {name: f, taskRef: {name: show}, params: [{name: v, value: "$(tasks.status) $(tasks.a.status) $(tasks.a.reason) $(tasks.s.status)"}]}
    - {name: g, when: [{input: a, operator: in, values: [b]}], taskRef: {name: show}, params: [{name: v, value: "$(tasks.s.results.r)"}]}
