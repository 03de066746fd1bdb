# A matrix fans out over the result of a skipped task.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      when: [{input: x, operator: in, values: [other]}]
      taskSpec:
        results: [{name: list, type: array}]
        steps: [{name: s, image: busybox, script: "printf '[\"x\"]' > $(results.list.path)"}]
    - name: b
      matrix: {params: [{name: os, value: "$(tasks.a.results.list[*])"}]}
      taskSpec:
        params: [{name: os}]
        steps: [{name: s, image: busybox, script: echo $(params.os)}]
