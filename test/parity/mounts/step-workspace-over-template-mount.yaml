# A step lists a workspace at a path where the stepTemplate mounts a volume. Tekton drops the workspace.
apiVersion: v1
kind: ConfigMap
metadata: {name: standard}
data: {settings: standard}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: special}
data: {settings: special}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces: [{name: special, configMap: {name: special}}]
  taskSpec:
    workspaces: [{name: special}]
    volumes: [{name: standard, configMap: {name: standard}}]
    stepTemplate: {volumeMounts: [{name: standard, mountPath: /config}]}
    steps:
    - {name: build, image: busybox, script: cat /config/settings}
    - {name: deploy, image: busybox, script: cat /config/settings, workspaces: [{name: special, mountPath: /config}]}
