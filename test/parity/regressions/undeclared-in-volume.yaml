# Right: Succeeded=True. Tekton does not check variables in volumes; this one is mounted by no step.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: undeclared-in-volume}
spec:
  taskSpec:
    volumes: [{name: extra, configMap: {name: $(params.gone), optional: true}}]
    steps: [{name: work, image: busybox, script: "true"}]
