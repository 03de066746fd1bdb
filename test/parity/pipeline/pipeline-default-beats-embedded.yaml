# A Pipeline's default beats an embedded task's, for every type.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    params: [{name: s, default: outer}, {name: l, type: array, default: [p, q]}]
    tasks:
    - {name: t, taskSpec: {params: [{name: s, default: inner}, {name: l, type: array, default: [inner]}], steps: [{name: s, image: busybox, command: [echo], args: ["$(params.s)", "$(params.l[*])"]}]}}
