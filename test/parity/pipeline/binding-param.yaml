# A workspace binding refers to a param.
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {key: content}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: p, value: settings}]
  workspaces: [{name: w, configMap: {name: $(params.p)}}]
  pipelineSpec:
    workspaces: [{name: w}]
    tasks:
    - {name: t, workspaces: [{name: w}], taskSpec: {workspaces: [{name: w}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["cat $(workspaces.w.path)/key"]}]}}
