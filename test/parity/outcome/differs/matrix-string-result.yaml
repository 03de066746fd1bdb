# A matrix receives a string result.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        results: [{name: r}]
        steps:
        - {name: s, image: busybox, script: 'printf x > $(results.r.path)'}
    - name: b
      matrix: {params: [{name: p, value: "$(tasks.a.results.r[*])"}]}
      taskSpec:
        params: [{name: p}]
        steps:
        - {name: s, image: busybox, script: 'echo $(params.p)'}
    finally:
    - name: report
      params: [{name: s, value: "$(tasks.b.status) $(tasks.b.reason) $(tasks.status)"}]
      taskSpec:
        params: [{name: s}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.s)"'}
