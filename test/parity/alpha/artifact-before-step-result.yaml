# One string has a step's artifact, and then a step result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - name: s1
      image: busybox
      results: [{name: r}]
      script: |
        printf value >$(step.results.r.path)
        echo '{"outputs":[{"name":"out","values":[{"uri":"pkg:x","digest":{"sha256":"0a"}}]}]}' >$(step.artifacts.path)
    - {name: s2, image: busybox, command: [echo], args: ["$(steps.s1.outputs.out) $(steps.s1.results.r)", $(steps.s1.results.r)]}
