# A task that is running when the run fails validation completes.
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
    - name: slow
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'sleep 15; echo done'}
    - name: b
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
