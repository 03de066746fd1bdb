apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: oe}
spec:
  pipelineSpec:
    tasks:
    - {name: lint, onError: continue, taskSpec: {steps: [{image: busybox, script: exit 1}]}}
    - {name: publish, runAfter: [lint], taskSpec: {steps: [{image: busybox, script: echo PUBLISHING}]}}
    - {name: notify, runAfter: [publish], taskSpec: {steps: [{image: busybox, script: exit 1}]}}
