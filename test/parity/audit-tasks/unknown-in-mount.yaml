# An embedded task has an unknown param in a volume mount.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    volumes: [{name: v, emptyDir: {}}]
    steps:
    - {name: s, image: busybox, volumeMounts: [{name: v, mountPath: /$(params.p)}], script: 'echo ok'}
