# A sidecar that fails by itself fails the pod, but not the run.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    sidecars:
    - name: db
      image: busybox:1
      args:
      - sh
      - -c
      - exit 4
    steps:
    - name: a
      image: busybox:1
      script: echo ok
