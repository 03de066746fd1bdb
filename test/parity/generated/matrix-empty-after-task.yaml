# A matrix with an empty list runs after another task.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps: [{name: s, image: busybox, script: echo a}]
    - name: b
      runAfter: [a]
      matrix: {params: [{name: os, value: []}]}
      taskSpec:
        params: [{name: os}]
        steps: [{name: s, image: busybox, script: echo $(params.os)}]
