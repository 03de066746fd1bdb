# A param leaves a step without an image.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    params: [{name: p, default: ""}]
    steps:
    - {name: s, image: $(params.p), script: 'echo ok'}
