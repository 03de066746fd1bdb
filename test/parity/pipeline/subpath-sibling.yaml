# A task's subPath is joined to the binding's, including a parent reference.
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {key: content}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  workspaces: [{name: w, subPath: other, configMap: {name: settings}}]
  pipelineSpec:
    workspaces: [{name: w}]
    tasks:
    - {name: t, workspaces: [{name: w, subPath: ../key}], taskSpec: {workspaces: [{name: w}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["cat $(workspaces.w.path)"]}]}}
