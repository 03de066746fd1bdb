# reasons and messages of everyday mistakes in a PipelineRun
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: t
spec:
  params:
  - name: need
  workspaces:
  - name: w
  steps:
  - name: s
    image: busybox:1
    script: echo
---
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: p
spec:
  params:
  - name: x
  workspaces:
  - name: w
  tasks:
  - name: a
    taskRef:
      name: t
    params:
    - name: need
      value: $(params.x)
    workspaces:
    - name: w
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: no-pipeline
spec:
  pipelineRef:
    name: absent
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: no-task
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskRef:
        name: absent
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: no-param
spec:
  pipelineRef:
    name: p
  workspaces:
  - name: w
    emptyDir: {}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: no-workspace
spec:
  pipelineRef:
    name: p
  params:
  - name: x
    value: a
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: wrong-type
spec:
  pipelineRef:
    name: p
  params:
  - name: x
    value:
    - a
  workspaces:
  - name: w
    emptyDir: {}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: task-param
spec:
  workspaces:
  - name: w
    emptyDir: {}
  pipelineSpec:
    workspaces:
    - name: w
    tasks:
    - name: a
      taskRef:
        name: t
      workspaces:
      - name: w
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: task-workspace
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskRef:
        name: t
      params:
      - name: need
        value: x
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: bad-result
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          script: echo
    - name: b
      params:
      - name: v
        value: $(tasks.a.results.typo)
      taskSpec:
        params:
        - name: v
        steps:
        - name: s
          image: busybox:1
          script: echo
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: bad-pipeline-result
spec:
  pipelineSpec:
    results:
    - name: o
      value: $(tasks.a.results.typo)
    tasks:
    - name: a
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          script: echo
