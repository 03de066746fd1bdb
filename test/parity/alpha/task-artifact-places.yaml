# A task's artifact is used in a param, in a matrix and in an embedded step.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - name: s
          image: busybox
          script: |
            echo '{"outputs":[{"name":"out","values":[{"uri":"pkg:x","digest":{"sha256":"0a"}}]}]}' >$(artifacts.path)
    - name: b
      runAfter: [a]
      params: [{name: p, value: $(tasks.a.outputs.out)}]
      matrix: {params: [{name: m, value: [$(tasks.a.outputs.out)]}]}
      taskSpec:
        params: [{name: p}, {name: m}]
        steps:
        - {name: param, image: busybox, command: [echo, $(params.p), $(params.m)]}
        - {name: embedded, image: busybox, command: [echo, $(tasks.a.outputs.out), $(tasks.a.outputs)]}
