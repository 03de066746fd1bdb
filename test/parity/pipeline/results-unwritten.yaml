# An unwritten pipeline result fails the run even beside a skipped one.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    results: [{name: out, value: $(tasks.s.results.r)$(tasks.a.results.r)}]
    tasks:
    - {name: s, when: [{input: a, operator: in, values: [b]}], taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [echo], args: ["no result"]}]}}
    - {name: a, taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [echo], args: ["no result"]}]}}
