# An array result is passed to an array param without [*].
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
      params: [{name: p, value: "$(tasks.a.results.r)"}]
      taskSpec:
        params: [{name: p, type: array}]
        steps:
        - {name: s, image: busybox, script: 'echo b'}
    finally:
    - name: f
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo finally'}
