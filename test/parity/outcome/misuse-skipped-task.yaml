# A bad index fails the run even if the task would be skipped.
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
      when: [{input: x, operator: in, values: [z]}]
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
