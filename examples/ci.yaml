# A run of two tasks, one after the other.
# page: README.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: ci}
spec:
  pipelineSpec:
    tasks:
    - name: build
      taskSpec: {steps: [{name: compile, image: busybox, script: echo compiled}]}
    - name: test
      runAfter: [build]
      taskSpec: {steps: [{name: unit, image: busybox, script: echo all tests passed}]}
