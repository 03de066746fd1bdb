# A step has a malformed image name.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: "Not::Valid", script: echo}
