# a PipelineRun's value wins over the default of an embedded task
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  params:
  - name: target
    value: staging
  pipelineSpec:
    tasks:
    - name: t
      taskSpec:
        params:
        - name: target
          default: production
        steps:
        - image: busybox
          env:
          - name: GOT
            value: $(params.target)
          script: |
            echo "got: $GOT"
            test "$GOT" = 'staging'
