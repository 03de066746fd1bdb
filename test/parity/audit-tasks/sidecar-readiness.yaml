# The first step waits for a sidecar's readiness probe.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w}]
    sidecars:
    - name: side
      image: busybox
      script: 'sleep 4; touch /workspace/w/ready; sleep 300'
      readinessProbe: {exec: {command: [test, -e, /workspace/w/ready]}, periodSeconds: 1}
    steps:
    - {name: s, image: busybox, script: 'ls /workspace/w'}
