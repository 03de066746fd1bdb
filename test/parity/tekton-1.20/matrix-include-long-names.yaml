# The names of include entries make two child runs' names too long, so those names get a hash.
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
        - {name: zzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzz, params: [{name: part, value: one}]}
        - {name: web, params: [{name: part, value: two}]}
        - {name: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa-bbbbbbbbbbbbbbbbbbbbbb, params: [{name: part, value: three}]}
    - name: collect
      params: [{name: runs, value: '$(tasks.build.results.run[*])'}]
      taskSpec:
        params: [{name: runs, type: array}]
        steps: [{name: list, image: busybox, command: [echo], args: ['$(params.runs[*])']}]
