# A sidecar with restartPolicy: Always exits.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w}]
    sidecars: [{name: side, image: busybox, restartPolicy: Always, script: 'echo x >> /workspace/w/starts; sleep 3'}]
    steps:
    - {name: s, image: busybox, script: 'sleep 20; wc -l < /workspace/w/starts'}
