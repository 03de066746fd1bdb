# Results of more than ten combinations are ordered by child name.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    results: [{name: all, type: array, value: "$(tasks.m.results.r[*])"}]
    tasks:
    - {name: m, matrix: {params: [{name: v, value: [a, b, c, d, e, f, g, h, i, j, k]}]}, taskSpec: {params: [{name: v}], results: [{name: r}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["printf $(params.v) > $(results.r.path)"]}]}}
    - {name: t, params: [{name: l, value: "$(tasks.m.results.r[*])"}], taskSpec: {params: [{name: l, type: array}], steps: [{name: s, image: busybox, command: [echo], args: ["$(params.l[*])"]}]}}
