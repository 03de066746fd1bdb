# An embedded Task has a param without a value.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    params: [{name: p}]
    steps:
    - {name: s, image: busybox, script: 'echo $(params.p)'}
