# A sidecar that finishes without becoming ready releases the steps.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w, mountPath: /data}]
    sidecars:
    - name: seed
      image: busybox
      readinessProbe: {exec: {command: [test, -e, /never]}, periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 100}
      script: |
        sleep 2
        echo once >> /data/f
    steps:
    - name: a
      image: busybox
      script: |
        cat /data/f
