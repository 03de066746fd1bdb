# A step mounts a volume that is not declared.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, volumeMounts: [{name: absent, mountPath: /v}], script: 'echo ok'}
