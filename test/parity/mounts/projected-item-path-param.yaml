# The item path of a projected volume has a param. Tekton does not expand it.
apiVersion: v1
kind: ConfigMap
metadata: {name: c}
data: {k: v}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    params: [{name: file, default: settings}]
    volumes: [{name: all, projected: {sources: [{configMap: {name: c, items: [{key: k, path: $(params.file)}]}}]}}]
    steps: [{name: s, image: busybox, volumeMounts: [{name: all, mountPath: /all}], script: ls /all}]
