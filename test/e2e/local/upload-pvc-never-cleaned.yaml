apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: clean
  annotations: {tekton.dev/auto-cleanup-pvc: "true"}
spec:
  workspaces:
  - name: source
    volumeClaimTemplate:
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  pipelineSpec:
    workspaces: [{name: source}]
    tasks:
    - name: t
      workspaces: [{name: source}]
      taskSpec:
        workspaces: [{name: source}]
        steps: [{name: s, image: busybox, script: ls $(workspaces.source.path)}]
