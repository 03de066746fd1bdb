# A workspace names a PVC that does not exist, so the TaskRun times out.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  timeout: 8s
  workspaces: [{name: w, persistentVolumeClaim: {claimName: absent}}]
  taskSpec:
    workspaces: [{name: w}]
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
