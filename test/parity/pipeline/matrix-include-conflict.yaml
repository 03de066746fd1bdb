# The first include entry to set a param wins.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - {name: m, matrix: {params: [{name: os, value: [linux]}], include: [{name: common, params: [{name: flags, value: first}]}, {name: special, params: [{name: os, value: linux}, {name: flags, value: second}]}]}, taskSpec: {params: [{name: os, default: none}, {name: flags, default: none}], steps: [{name: s, image: busybox, command: [echo], args: ["$(context.taskRun.name)", "$(params.os)", "$(params.flags)"]}]}}
