# Truncated child names keep their index. Tekton's webhook rejects this file, because it takes the task's param os for the pipeline's array.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    params: [{name: os, type: array, default: [linux, mac]}]
    tasks:
    - {name: build-build-build-build-build-build-build-build-build-build-all, displayName: build $(params.os), matrix: {params: [{name: os, value: "$(params.os[*])"}]}, taskSpec: {params: [{name: os, default: none}, {name: flags, default: none}], steps: [{name: s, image: busybox, command: [echo], args: ["$(context.taskRun.name)", "os=$(params.os)", "$(params.flags)"]}]}}
