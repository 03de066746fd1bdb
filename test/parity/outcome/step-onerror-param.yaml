# A param gives onError an invalid value.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    params: [{name: p, default: ignore}]
    steps:
    - {name: s, image: busybox, onError: $(params.p), script: 'exit 1'}
