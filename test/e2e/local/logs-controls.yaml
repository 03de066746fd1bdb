apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: gradual
  annotations: {millrace.dev/matrix-max-parallel: "1"}
spec:
  pipelineSpec:
    tasks:
    - name: each
      matrix: {params: [{name: os, value: [linux, darwin]}]}
      taskSpec:
        params: [{name: os}]
        steps: [{name: s, image: busybox, script: "echo $(params.os)"}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: flaky
  annotations: {millrace.dev/retry-backoff: 3s}
spec:
  retries: 1
  taskSpec:
    steps: [{name: s, image: busybox, script: "echo retry $(context.task.retry-count); test $(context.task.retry-count) = 1"}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: fast
  annotations: {millrace.dev/fail-fast: "true"}
spec:
  pipelineSpec:
    tasks:
    - {name: slow, taskSpec: {steps: [{name: s, image: busybox, script: "echo slow; sleep 600"}]}}
    - {name: bad, taskSpec: {steps: [{name: s, image: busybox, script: "echo broken; exit 1"}]}}
