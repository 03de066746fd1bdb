# A task with onError: continue fails after writing a result.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      onError: continue
      taskSpec:
        results: [{name: r}]
        steps:
        - {name: s, image: busybox, script: 'printf x > $(results.r.path); exit 1'}
    - name: b
      params: [{name: p, value: "$(tasks.a.results.r)"}]
      taskSpec:
        params: [{name: p}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.p)"'}
    finally:
    - name: report
      params: [{name: s, value: "$(tasks.a.status) $(tasks.a.reason) $(tasks.status)"}]
      taskSpec:
        params: [{name: s}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.s)"'}
