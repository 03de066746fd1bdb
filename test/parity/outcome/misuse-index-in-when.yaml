# A when expression reads past the end of an array result.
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
      when: [{input: "$(tasks.a.results.r[1])", operator: in, values: [z]}]
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo b'}
    finally:
    - name: f
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo finally'}
