# A param moves a mount below /tekton.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    params: [{name: p, default: /tekton/x}]
    volumes: [{name: v, emptyDir: {}}]
    steps:
    - {name: s, image: busybox, volumeMounts: [{name: v, mountPath: $(params.p)}], script: 'echo ok'}
