# A step lists a workspace and a volumeMount for the same path. It must not run without the workspace.
apiVersion: v1
kind: ConfigMap
metadata: {name: fallback}
data: {settings: fallback}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: given}
data: {settings: given}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces: [{name: config, configMap: {name: given}}]
  taskSpec:
    workspaces: [{name: config, optional: true}]
    volumes: [{name: fallback, configMap: {name: fallback}}]
    steps:
    - name: s
      image: busybox
      workspaces: [{name: config, mountPath: /config}]
      volumeMounts: [{name: fallback, mountPath: /config}]
      script: cat /config/settings
