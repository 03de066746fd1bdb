# Params and chained defaults work in a workspace binding.
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {key: from-map}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: k, value: key}
  workspaces:
  - name: w
    configMap:
      name: $(params.b)
      items:
      - {key: $(params.k), path: file}
  taskSpec:
    params:
    - {name: a, default: set}
    - {name: b, default: $(params.a)tings}
    steps:
    - {image: busybox, script: cat $(workspaces.w.path)/file}
