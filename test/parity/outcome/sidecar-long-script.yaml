# A sidecar with a script outlives a successful step.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    sidecars: [{name: side, image: busybox, script: 'sleep 300'}]
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
