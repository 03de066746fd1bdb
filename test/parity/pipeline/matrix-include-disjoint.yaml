# Include entries with different params each get a run.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - {name: m, matrix: {include: [{name: one, params: [{name: os, value: linux}]}, {name: two, params: [{name: flags, value: race}]}]}, taskSpec: {params: [{name: os, default: none}, {name: flags, default: none}], steps: [{name: s, image: busybox, command: [echo], args: ["$(context.taskRun.name)", "$(params.os)", "$(params.flags)"]}]}}
