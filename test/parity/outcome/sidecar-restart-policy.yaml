# A sidecar has restartPolicy: Always.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    sidecars: [{name: side, image: busybox, restartPolicy: Always, command: [sleep, "300"]}]
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
