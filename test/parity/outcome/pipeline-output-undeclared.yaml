# A Pipeline result refers to an undeclared task result.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    results: [{name: out, value: $(tasks.a.results.r)}]
    tasks:
    - name: a
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
