# a matrix is fed a result of the wrong type at run time; finally must still clean up
# Right: cleanup runs (Tekton also runs b with its default, a false success)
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
        - name: l
        steps:
        - name: s
          image: busybox:1
          script: printf '["x"]' > $(results.l.path)
    - name: b
      matrix:
        params:
        - name: v
          value: $(tasks.a.results.l[*])
      taskSpec:
        params:
        - name: v
          default: none
        steps:
        - name: s
          image: busybox:1
          script: echo $(params.v)
    finally:
    - name: cleanup
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          script: echo cleaned
