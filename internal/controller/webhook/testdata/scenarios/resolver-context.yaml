# context and params in the params of a resolver
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: t
spec:
  steps:
  - image: busybox
    script: 'true'
---
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: p
spec:
  tasks:
  - name: a
    taskRef:
      name: t
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  params:
  - name: which
    value: p
  pipelineRef:
    resolver: cluster
    params:
    - name: kind
      value: pipeline
    - name: name
      value: $(params.which)
    - name: namespace
      value: $(context.pipelineRun.namespace)
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: tr
spec:
  params:
  - name: which
    value: t
  taskRef:
    resolver: cluster
    params:
    - name: kind
      value: task
    - name: name
      value: $(params.which)
    - name: namespace
      value: $(context.taskRun.namespace)
