# A running sidecar with a command leaves a failed pod.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    sidecars:
    - name: db
      image: busybox:1
      command:
      - sh
      - -c
      - trap exit TERM; sleep 999 & wait
    steps:
    - name: a
      image: busybox:1
      script: echo ok
