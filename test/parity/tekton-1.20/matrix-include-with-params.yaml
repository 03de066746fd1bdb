# The matrix also has params, so the names of its include entries are not used.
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
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: build
      taskRef: {name: say}
      matrix:
        params: [{name: os, value: [linux, mac]}]
        include:
        - {name: web, params: [{name: part, value: one}, {name: os, value: linux}]}
        - {name: api, params: [{name: part, value: two}, {name: os, value: mac}]}
    - name: collect
      params: [{name: runs, value: '$(tasks.build.results.run[*])'}]
      taskSpec:
        params: [{name: runs, type: array}]
        steps: [{name: list, image: busybox, command: [echo], args: ['$(params.runs[*])']}]
