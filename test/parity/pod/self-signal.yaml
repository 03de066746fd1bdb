# A step that signals its own container can still succeed.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      script: |
        trap "echo trapped; exit 0" TERM
        sleep 60 &
        sleep 1
        kill 1
        wait
