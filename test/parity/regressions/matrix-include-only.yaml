# a matrix of includes only makes one run for each
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineSpec:
    tasks:
    - name: m
      matrix:
        include:
        - name: plain
          params:
          - name: os
            value: linux
        - name: race
          params:
          - name: os
            value: linux
          - name: flags
            value: -race
      taskSpec:
        params:
        - name: os
        - name: flags
          default: ''
        steps:
        - image: busybox
          script: echo $(params.os) $(params.flags)
    - name: c
      params:
      - name: got
        value: $(tasks.m.matrix.length)
      runAfter:
      - m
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
            test "$GOT" = '2'
