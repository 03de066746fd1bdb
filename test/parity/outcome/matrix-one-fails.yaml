# One of two matrix combinations fails.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      matrix: {params: [{name: p, value: [good, bad]}]}
      taskSpec:
        params: [{name: p}]
        steps:
        - {name: s, image: busybox, script: '[ $(params.p) = good ]'}
    - name: b
      runAfter: [a]
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
    finally:
    - name: report
      params: [{name: s, value: "$(tasks.a.status) $(tasks.a.reason) $(tasks.status)"}]
      taskSpec:
        params: [{name: s}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.s)"'}
