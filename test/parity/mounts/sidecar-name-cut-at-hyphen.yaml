# A sidecar's container name is cut at a hyphen, which is dropped.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    sidecars:
    - {name: a-sidecar-whose-name-is-long-enough-to-be-cut-at-a-hyp-hen, image: busybox, command: ["true"]}
    steps:
    - {name: s, image: busybox, script: echo ran}
