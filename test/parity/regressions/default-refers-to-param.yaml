# a default refers to another param
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: pipeline
spec:
  pipelineSpec:
    params:
    - name: a
      default: base
    - name: b
      default: $(params.a)/app
    tasks:
    - name: t
      params:
      - name: got
        value: $(params.b)
      taskSpec:
        params:
        - name: got
        steps:
        - image: busybox
          env:
          - name: GOT
            value: $(params.got)
          script: |
            echo "got: $GOT"
            test "$GOT" = 'base/app'
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: task
spec:
  taskSpec:
    params:
    - name: a
      default: base
    - name: b
      default: $(params.a)/app
    steps:
    - image: busybox
      env:
      - name: GOT
        value: $(params.b)
      script: |
        echo "got: $GOT"
        test "$GOT" = 'base/app'
