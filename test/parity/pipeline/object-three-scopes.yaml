# Object keys merge across the run, the pipeline task and the embedded default.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: o, value: {a: run, b: run}}]
  pipelineSpec:
    tasks:
    - {name: t, params: [{name: o, value: {a: task}}], taskSpec: {params: [{name: o, type: object, properties: {a: {type: string}, b: {type: string}, c: {type: string}}, default: {a: inner, b: inner, c: inner}}], steps: [{name: s, image: busybox, command: [echo], args: ["$(params.o.a)", "$(params.o.b)", "$(params.o.c)"]}]}}
