# A sidecar fails, and then a step does.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    sidecars: [{name: side, image: busybox, script: 'sleep 3; exit 2'}]
    steps:
    - {name: s, image: busybox, script: 'sleep 8; exit 3'}
