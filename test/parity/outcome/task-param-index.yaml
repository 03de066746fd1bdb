# A step reads past the end of an array param.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    params: [{name: p, type: array, default: [a]}]
    steps:
    - {name: s, image: busybox, script: 'echo $(params.p[2])'}
