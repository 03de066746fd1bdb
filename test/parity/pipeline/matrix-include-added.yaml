# A common include entry does not apply to a combination added by another entry.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - {name: m, matrix: {params: [{name: os, value: [linux]}], include: [{name: extra, params: [{name: os, value: mac}]}, {name: common, params: [{name: flags, value: race}]}, {name: base, params: [{name: os, value: linux}]}]}, taskSpec: {params: [{name: os, default: none}, {name: flags, default: none}], steps: [{name: s, image: busybox, command: [echo], args: ["$(context.taskRun.name)", "$(params.os)", "$(params.flags)"]}]}}
