# A step that inherits a mount has two volumes at one path. Tekton drops the second: a workspace in the first run, and a
# volumeMount in the second.
apiVersion: v1
kind: ConfigMap
metadata: {name: first}
data: {which: first}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: second}
data: {which: second}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: workspace}
spec:
  workspaces: [{name: shared, emptyDir: {}}, {name: second, configMap: {name: second}}]
  taskSpec:
    workspaces: [{name: shared}, {name: second}]
    volumes: [{name: first, configMap: {name: first}}]
    steps:
    - {name: s, image: busybox, script: cat /x/which, volumeMounts: [{name: first, mountPath: /x}], workspaces: [{name: second, mountPath: /x}]}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: volumes}
spec:
  workspaces: [{name: shared, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: shared}]
    volumes: [{name: first, configMap: {name: first}}, {name: second, configMap: {name: second}}]
    steps:
    - {name: s, image: busybox, script: cat /x/which, volumeMounts: [{name: first, mountPath: /x}, {name: second, mountPath: /x}]}
