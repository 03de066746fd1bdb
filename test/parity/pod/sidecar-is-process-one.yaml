# A sidecar's script is process 1 and receives its arguments.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w, mountPath: /data}]
    sidecars:
    - name: s
      image: busybox
      args: [arg]
      readinessProbe: {exec: {command: [test, -e, /data/f]}, periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 100}
      script: |
        echo $$ $1 > /data/t
        mv /data/t /data/f
        trap exit TERM
        sleep 600 & wait
    steps:
    - name: a
      image: busybox
      script: |
        cat /data/f
