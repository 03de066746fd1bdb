# A sidecar with only args lets the pod succeed, whatever it exits with when stopped.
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
      - echo up; trap "echo down; exit 3" TERM; sleep 999 & wait
    steps:
    - name: a
      image: busybox:1
      script: echo ok
