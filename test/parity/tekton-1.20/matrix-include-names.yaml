# A matrix that has only named include entries gives its child runs those names, even if it has one entry.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: say}
spec:
  params: [{name: part}]
  results: [{name: run}]
  steps:
  - {name: say, image: busybox, script: 'printf $(context.taskRun.name) | tee $(results.run.path)'}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: ship}
spec:
  taskRunTemplate: {podTemplate: {securityContext: {runAsUser: 65532}}}
  pipelineSpec:
    tasks:
    - name: build
      taskRef: {name: say}
      matrix:
        include:
        - {name: web, params: [{name: part, value: web}]}
        - {name: api, params: [{name: part, value: api}]}
    - name: sign
      taskRef: {name: say}
      matrix:
        include:
        - {name: only, params: [{name: part, value: all}]}
