# A file that a workspace mounts under credentials.path is copied to HOME.
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {key: from-map}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  workspaces:
  - name: w
    subPath: key
    configMap: {name: settings}
  taskSpec:
    workspaces:
    - {name: w, mountPath: /tekton/creds/.docker/config.json}
    steps:
    - {image: busybox, script: cat ~/.docker/config.json}
