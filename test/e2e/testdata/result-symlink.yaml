# a result that is a link to a file of the workspace
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        results:
        - name: r
        steps:
        - image: busybox
          script: printf 1 > /workspace/f; ln -s /workspace/f $(results.r.path)
    - name: b
      params:
      - name: got
        value: $(tasks.a.results.r)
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
            test "$GOT" = '1'
