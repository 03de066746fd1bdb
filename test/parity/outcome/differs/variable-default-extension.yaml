# A failing step prints a default that refers to two params.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    params: [{name: a, default: x}, {name: b, default: z}, {name: c, default: $(params.a)-$(params.b)}]
    steps:
    - {name: s, image: busybox, script: 'echo ''$(params.c)''; exit 1'}
