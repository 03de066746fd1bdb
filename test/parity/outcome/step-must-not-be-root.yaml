# runAsNonRoot is set for an image that runs as root.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, securityContext: {runAsNonRoot: true}, script: 'echo ok'}
