# A step uses a param whose default is in a cycle.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    params: [{name: a, default: $(params.b)}, {name: b, default: $(params.a)}]
    steps:
    - {name: s, image: busybox, script: 'echo ''$(params.a)'''}
