# A bad index fails the run before the other dependencies of the task start.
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
    - name: mid
      runAfter: [a]
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo mid'}
    - name: b
      runAfter: [mid]
      params: [{name: p, value: "$(tasks.a.results.r[1])"}]
      taskSpec:
        params: [{name: p}]
        steps:
        - {name: s, image: busybox, script: 'echo $(params.p)'}
    finally:
    - name: f
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo finally'}
