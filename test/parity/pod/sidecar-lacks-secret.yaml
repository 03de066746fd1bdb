# No step runs if a sidecar cannot start.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    sidecars:
    - name: s
      image: busybox
      envFrom: [{secretRef: {name: absent}}]
      script: |
        true
    steps:
    - name: a
      image: busybox
      script: |
        echo never
