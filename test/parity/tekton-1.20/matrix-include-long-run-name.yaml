# The run's and the task's names are too long together, before the name of an include entry is added.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: say}
spec:
  params: [{name: part}, {name: os, default: none}]
  results: [{name: run}]
  steps:
  - {name: say, image: busybox, script: 'printf $(params.part)@$(context.taskRun.name) > $(results.run.path)'}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: release-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx}
spec:
  pipelineSpec:
    tasks:
    - name: build-yyyyyyyyyyyyyyyyyyyy
      taskRef: {name: say}
      matrix:
        include:
        - {name: web, params: [{name: part, value: one}]}
        - {name: api, params: [{name: part, value: two}]}
    - name: collect
      params: [{name: runs, value: '$(tasks.build-yyyyyyyyyyyyyyyyyyyy.results.run[*])'}]
      taskSpec:
        params: [{name: runs, type: array}]
        steps: [{name: list, image: busybox, command: [echo], args: ['$(params.runs[*])']}]
