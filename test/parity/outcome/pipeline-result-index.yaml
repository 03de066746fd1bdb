# A task reads past the end of an array result.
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
      params: [{name: p, value: "$(tasks.a.results.r[3])"}]
      taskSpec:
        params: [{name: p}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.p)"'}
    finally:
    - name: report
      params: [{name: s, value: "$(tasks.b.status) $(tasks.b.reason) $(tasks.status)"}]
      taskSpec:
        params: [{name: s}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.s)"'}
