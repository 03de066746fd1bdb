# a param value or default holds $(workspaces.w.path), $(results.r.path) or $(context.taskRun.name)
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: runner
spec:
  params:
  - name: cmd
  results:
  - name: r
  steps:
  - image: busybox
    script: |
      $(params.cmd)
    name: s0
  - image: busybox
    script: test -s $(results.r.path)
    name: s1
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: result-path
spec:
  params:
  - name: cmd
    value: echo hi > $(results.r.path)
  taskRef:
    name: runner
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: in-default
spec:
  workspaces:
  - name: w
    emptyDir: {}
  taskSpec:
    params:
    - name: f
      default: $(workspaces.w.path)/a
    workspaces:
    - name: w
    steps:
    - image: busybox
      env:
      - name: GOT
        value: $(params.f)
      script: |
        echo "got: $GOT"
        test "$GOT" = '/workspace/w/a'
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: context
spec:
  taskSpec:
    params:
    - name: f
      default: $(context.taskRun.name)
    steps:
    - image: busybox
      env:
      - name: GOT
        value: $(params.f)
      script: |
        echo "got: $GOT"
        test "$GOT" = 'context'
---
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: reader
spec:
  params:
  - name: f
  workspaces:
  - name: w
  steps:
  - image: busybox
    env:
    - name: GOT
      value: $(params.f)
    script: |
      echo "got: $GOT"
      test "$GOT" = '/workspace/w/a'
    name: s0
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: from-pipeline
spec:
  workspaces:
  - name: w
    emptyDir: {}
  pipelineSpec:
    workspaces:
    - name: w
    tasks:
    - name: t
      params:
      - name: f
        value: $(workspaces.w.path)/a
      workspaces:
      - name: w
      taskRef:
        name: reader
