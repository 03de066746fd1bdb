# A step writes to a read-only workspace.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w, readOnly: true}]
    steps:
    - {name: s, image: busybox, script: 'touch $(workspaces.w.path)/f 2>/dev/null'}
