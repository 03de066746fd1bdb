# Two include entries have one name, so the child runs are numbered.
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
        include:
        - {name: web, params: [{name: part, value: one}]}
        - {name: api, params: [{name: part, value: two}]}
        - {name: web, params: [{name: part, value: three}]}
    - name: collect
      params: [{name: runs, value: '$(tasks.build.results.run[*])'}]
      taskSpec:
        params: [{name: runs, type: array}]
        steps: [{name: list, image: busybox, command: [echo], args: ['$(params.runs[*])']}]
