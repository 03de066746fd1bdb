# Each attempt waits for its own sidecar.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  retries: 1
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w, mountPath: /data}]
    sidecars:
    - name: s
      image: busybox
      readinessProbe: {exec: {command: [test, -e, /data/up]}, periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 100}
      script: |
        sleep 1
        touch /data/up
        trap exit TERM
        sleep 600 & wait
    steps:
    - name: a
      image: busybox
      script: |
        ls /data
        test $(context.task.retry-count) = 1
