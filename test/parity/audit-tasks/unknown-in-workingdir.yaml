# An embedded task has an unknown param in workingDir.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, workingDir: /$(params.p), script: 'echo ok'}
