apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: wait}
spec:
  workspaces:
  - name: source
    volumeClaimTemplate:
      spec: {storageClassName: missing, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  taskSpec:
    workspaces: [{name: source}]
    steps: [{name: s, image: busybox, script: ls $(workspaces.source.path)}]
