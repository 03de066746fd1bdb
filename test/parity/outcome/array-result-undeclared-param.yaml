# An array result is passed to a param that the embedded task does not declare.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        results: [{name: r, type: array}]
        steps:
        - {name: s, image: busybox, script: 'printf ''["x"]'' > $(results.r.path)'}
    - name: b
      params: [{name: p, value: "$(tasks.a.results.r[*])"}]
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo b'}
    finally:
    - name: f
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo finally'}
