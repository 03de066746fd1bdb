# a pipeline task param holds a one-word shell substitution
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineSpec:
    tasks:
    - name: a
      params:
      - name: c
        value: echo $(pwd)
      taskSpec:
        params:
        - name: c
        steps:
        - name: s
          image: busybox
          script: |
            $(params.c)
