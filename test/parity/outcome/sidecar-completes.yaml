# A sidecar completes before the step.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    sidecars: [{name: side, image: busybox, script: 'true'}]
    steps:
    - {name: s, image: busybox, script: 'sleep 3'}
