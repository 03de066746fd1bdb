# Sidecars with startup probes start together.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w, mountPath: /data}]
    sidecars:
    - name: one
      image: busybox
      startupProbe: {exec: {command: [test, -e, /data/two]}, periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 100}
      script: |
        touch /data/one
        trap exit TERM
        sleep 600 & wait
    - name: two
      image: busybox
      startupProbe: {exec: {command: [test, -e, /data/one]}, periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 100}
      script: |
        touch /data/two
        trap exit TERM
        sleep 600 & wait
    steps:
    - name: a
      image: busybox
      script: |
        ls /data
