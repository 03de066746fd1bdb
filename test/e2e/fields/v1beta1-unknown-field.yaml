# v1beta1 objects with a stray field, created without strict validation (Helm, Argo CD, Triggers, client-go)
# Right: the stray fields get a warning, the v1 field of r takes effect, and both runs succeed
apiVersion: tekton.dev/v1beta1
kind: Task
metadata:
  name: t
spec:
  params:
  - name: x
    default: a
    required: false
  steps:
  - name: s
    image: busybox:1
    description: says hello
    script: echo hello
---
apiVersion: tekton.dev/v1beta1
kind: Pipeline
metadata:
  name: p
spec:
  tasks:
  - name: a
    taskRef:
      name: t
    serviceAccountName: default
---
apiVersion: tekton.dev/v1beta1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineRef:
    name: p
  taskRunTemplate:
    serviceAccountName: default
---
apiVersion: tekton.dev/v1beta1
kind: PipelineRun
metadata:
  name: q
spec:
  pipelineRef:
    name: p
  podTemplate:
    labels:
      a: b
