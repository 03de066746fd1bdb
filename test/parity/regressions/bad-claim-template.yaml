# a volumeClaimTemplate without accessModes, in both kinds of run
# Right: both fail with CouldntCreateWorkspacePVC
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  workspaces:
  - name: w
    volumeClaimTemplate:
      spec:
        resources:
          requests:
            storage: 1Mi
  pipelineSpec:
    workspaces:
    - name: w
    tasks:
    - name: a
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          script: ls $(workspaces.w.path)
    finally:
    - name: f
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          script: echo
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: t
spec:
  workspaces:
  - name: w
    volumeClaimTemplate:
      spec:
        resources:
          requests:
            storage: 1Mi
  taskSpec:
    steps:
    - name: s
      image: busybox:1
      script: ls $(workspaces.w.path)
