# A pipeline result collects the results of a matrix.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    results: [{name: all, type: array, value: "$(tasks.a.results.r[*])"}]
    tasks:
    - name: a
      matrix: {params: [{name: os, value: [linux, mac]}]}
      taskSpec:
        params: [{name: os}]
        results: [{name: r}]
        steps: [{name: s, image: busybox, script: printf $(params.os) > $(results.r.path)}]
