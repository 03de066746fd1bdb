# A task's params have the names of pipeline params. The step uses an element and a status.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: list, value: [pipeline]}, {name: p, value: pipeline}]
  pipelineSpec:
    params: [{name: list, type: array}, {name: p}]
    tasks:
    - name: a
      params: [{name: list, value: [task]}]
      taskSpec:
        params: [{name: list, type: array}]
        steps: [{name: s, image: busybox, command: [echo], args: ["$(params.list[0])"]}]
    finally:
    - name: f
      params: [{name: p, value: "$(tasks.a.status)"}]
      taskSpec:
        params: [{name: p}]
        steps: [{name: s, image: busybox, command: [echo], args: ["$(params.p)"]}]
