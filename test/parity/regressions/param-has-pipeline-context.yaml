# a Pipeline default or a PipelineRun value holds $(context.pipelineRun.name)
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: dflt
spec:
  pipelineSpec:
    params:
    - name: tag
      default: v-$(context.pipelineRun.name)
    tasks:
    - name: t
      params:
      - name: got
        value: $(params.tag)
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
            test "$GOT" = 'v-dflt'
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: given
spec:
  params:
  - name: tag
    value: v-$(context.pipelineRun.name)
  pipelineSpec:
    params:
    - name: tag
    tasks:
    - name: t
      params:
      - name: got
        value: $(params.tag)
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
            test "$GOT" = 'v-given'
