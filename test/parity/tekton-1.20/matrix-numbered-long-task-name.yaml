# Truncated child names keep their index.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    params: [{name: systems, type: array, default: [linux, mac]}]
    tasks:
    - {name: build-build-build-build-build-build-build-build-build-build-all, displayName: build $(params.os), matrix: {params: [{name: os, value: "$(params.systems[*])"}]}, taskSpec: {params: [{name: os, default: none}, {name: flags, default: none}], steps: [{name: s, image: busybox, command: [echo], args: ["$(context.taskRun.name)", "os=$(params.os)", "$(params.flags)"]}]}}
