# A workspace binding refers to a result.
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {key: content}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  workspaces: [{name: w, configMap: {name: $(tasks.a.results.r)}}]
  pipelineSpec:
    workspaces: [{name: w}]
    tasks:
    - {name: a, taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["printf 'settings' > $(results.r.path)"]}]}}
    - {name: t, runAfter: [a], workspaces: [{name: w}], taskSpec: {workspaces: [{name: w}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["cat $(workspaces.w.path)/key"]}]}}
