# A finally task reads past the end of an array result.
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
    finally:
    - name: f
      params: [{name: p, value: "$(tasks.a.results.r[3])"}]
      taskSpec:
        params: [{name: p}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.p)"'}
