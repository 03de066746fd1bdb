# A StepAction's param gets a value that starts with an artifact.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: show}
spec: {image: busybox, params: [{name: a}], command: [echo, $(params.a)]}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - name: s1
      image: busybox
      script: |
        echo '{"outputs":[{"name":"out","values":[{"uri":"pkg:x","digest":{"sha256":"0a"}}]}]}' >$(step.artifacts.path)
    - {name: s2, ref: {name: show}, params: [{name: a, value: $(steps.s1.outputs.out)}]}
