# An array result is passed to a string param.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec:
  params: [{name: p, type: string}]
  steps:
  - {name: s, image: busybox, script: 'echo $(params.p)'}
---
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
      taskRef: {name: t}
      params: [{name: p, value: "$(tasks.a.results.r[*])"}]
    finally:
    - name: report
      params: [{name: s, value: "$(tasks.b.status) $(tasks.b.reason) $(tasks.status)"}]
      taskSpec:
        params: [{name: s}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.s)"'}
