# A sidecar has a malformed image name.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    sidecars: [{name: side, image: "Not::Valid", command: [sleep, "300"]}]
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
