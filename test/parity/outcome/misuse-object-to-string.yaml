# An object result is passed to a string param.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        results: [{name: r, properties: {k: {type: string}}}]
        steps:
        - {name: s, image: busybox, script: 'printf ''{"k":"x"}'' > $(results.r.path)'}
    - name: b
      params: [{name: p, value: "$(tasks.a.results.r[*])"}]
      taskSpec:
        params: [{name: p, type: string}]
        steps:
        - {name: s, image: busybox, script: 'echo b'}
    finally:
    - name: f
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo finally'}
