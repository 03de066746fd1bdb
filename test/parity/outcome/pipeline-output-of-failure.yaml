# A Pipeline result refers to the result of a failed task.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    results: [{name: out, value: $(tasks.a.results.r)}]
    tasks:
    - name: a
      taskSpec:
        results: [{name: r}]
        steps:
        - {name: s, image: busybox, script: 'printf x > $(results.r.path); exit 1'}
    finally:
    - name: f
      params: [{name: p, value: "$(tasks.a.results.r)"}]
      taskSpec:
        params: [{name: p}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.p)"'}
