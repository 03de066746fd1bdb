# Pipeline results keep what a failed task wrote and omit skipped tasks.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    results:
    - {name: all, type: array, value: "$(tasks.a.results.r[*])"}
    - {name: one, value: "$(tasks.a.results.r[1])"}
    - {name: skipped, value: $(tasks.s.results.r)}
    tasks:
    - {name: s, when: [{input: a, operator: in, values: [b]}], taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [echo], args: ["no result"]}]}}
    - {name: a, taskSpec: {results: [{name: r, type: array}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["printf '[\"p\",\"q\"]' > $(results.r.path); exit 1"]}]}}
