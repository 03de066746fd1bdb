# An embedded task's default sees only that task's own params.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: a, value: run}]
  pipelineSpec:
    tasks:
    - {name: t, taskSpec: {params: [{name: a, default: inner}, {name: b, default: $(params.a)/b}], steps: [{name: s, image: busybox, command: [echo], args: ["$(params.a)", "$(params.b)"]}]}}
