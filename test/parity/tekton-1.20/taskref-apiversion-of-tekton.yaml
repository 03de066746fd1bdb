# A pipeline task's taskRef has Tekton's own apiVersion and kind. Tekton takes it for a custom task, and times out. Millrace runs the Task.
# fake clock: on Millrace, the pod must beat the pipeline's timeout.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: build}
spec:
  steps: [{name: say, image: busybox, script: echo built}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: spelled}
spec:
  taskRunTemplate: {podTemplate: {securityContext: {runAsUser: 65532}}}
  timeouts: {pipeline: 75s}
  pipelineSpec:
    tasks: [{name: build, taskRef: {apiVersion: tekton.dev/v1, kind: Task, name: build}}]
