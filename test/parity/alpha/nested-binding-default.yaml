# A binding names a param that only the outer Pipeline's default has.
apiVersion: v1
kind: ConfigMap
metadata: {name: dev}
data: {v: dev}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  workspaces: [{name: w, projected: {sources: [{configMap: {name: dev, items: [{key: v, path: $(params.cfg)}]}}]}}]
  pipelineSpec:
    params: [{name: cfg, default: dev}]
    workspaces: [{name: w}]
    tasks:
    - name: outer
      workspaces: [{name: w}]
      pipelineSpec:
        workspaces: [{name: w}]
        tasks:
        - name: inner
          workspaces: [{name: w}]
          taskSpec:
            workspaces: [{name: w}]
            steps: [{name: s, image: busybox, script: ls $(workspaces.w.path)}]
