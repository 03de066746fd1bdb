# Only a finally task fails.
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
        - {name: s, image: busybox, script: 'printf x > $(results.r.path)'}
    finally:
    - name: f
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'exit 3'}
