# Right: kubectl create is refused, naming the unknown field "wehn" (as for v1, and as Tekton does).
apiVersion: tekton.dev/v1beta1
kind: PipelineRun
metadata: {name: misspelt-guard}
spec:
  pipelineSpec:
    tasks:
    - name: deploy
      wehn: [{input: feature, operator: in, values: [main]}]
      taskSpec:
        steps: [{name: deploy, image: busybox, script: "echo deployed from the wrong branch; exit 1"}]
