# A finally task uses a result that a failed task did not write.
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
        - {name: s, image: busybox, script: 'exit 3'}
    finally:
    - name: f
      params: [{name: p, value: "$(tasks.a.results.r)"}]
      taskSpec:
        params: [{name: p}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.p)"'}
