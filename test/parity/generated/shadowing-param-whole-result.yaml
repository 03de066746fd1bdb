# A task's param has a pipeline param's name, and its value is a whole array result.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: list, value: [pipeline]}]
  pipelineSpec:
    params: [{name: list, type: array}]
    tasks:
    - name: a
      taskSpec:
        results: [{name: list, type: array}]
        steps: [{name: s, image: busybox, script: "printf '[\"result\"]' > $(results.list.path)"}]
    - name: b
      params: [{name: list, value: "$(tasks.a.results.list[*])"}]
      taskSpec:
        params: [{name: list, type: array}]
        steps: [{name: s, image: busybox, command: [echo, got], args: ["$(params.list[*])"]}]
