# A failed sidecar is not restarted and does not block the steps.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w, mountPath: /data}]
    sidecars:
    - name: bad
      image: busybox
      readinessProbe: {exec: {command: [test, -e, /never]}, periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 100}
      script: |
        echo once >> /data/f
        exit 3
    - name: good
      image: busybox
      script: |
        trap exit TERM
        sleep 600 & wait
    steps:
    - name: a
      image: busybox
      script: |
        sleep 3
        cat /data/f
