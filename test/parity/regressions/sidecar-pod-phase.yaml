# pod phase and sidecar state after a success, with a sidecar that has no command (as a database or dind has)
# Right: the pod ends as Succeeded; the sidecar shows its real exit code, 137
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    sidecars:
    - name: db
      image: busybox:1
      stdin: true
      tty: true
    steps:
    - name: s
      image: busybox:1
      script: echo ok
