# A skipped matrix still has a length, and zero results.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - {name: m, when: [{input: a, operator: in, values: [b]}], matrix: {params: [{name: v, value: [a, b]}]}, taskSpec: {params: [{name: v}], results: [{name: r}], steps: [{name: s, image: busybox, command: [echo], args: ["m"]}]}}
    - {name: t, runAfter: [m], params: [{name: a, value: $(tasks.m.matrix.length)}, {name: b, value: $(tasks.m.matrix.r.length)}], taskSpec: {steps: [{name: s, image: busybox, command: [echo], args: ["$(params.a)", "$(params.b)"]}]}}
