# a root task fills a claim; a non-root task has a workingDir there that does not exist yet
# Right: the run succeeds; scan prints hi
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  workspaces:
  - name: w
    volumeClaimTemplate:
      spec:
        accessModes:
        - ReadWriteOnce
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
          script: mkdir $(workspaces.w.path)/repo; echo hi > $(workspaces.w.path)/repo/f
    - name: b
      runAfter:
      - a
      taskSpec:
        steps:
        - name: scan
          image: busybox:1
          workingDir: $(workspaces.w.path)/repo/scan
          securityContext:
            runAsUser: 1000
          script: cat ../f
