# The path of an unbound workspace is empty, also in a step that lists it with a mountPath.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    workspaces: [{name: w, optional: true}]
    steps: [{name: s, image: busybox, workspaces: [{name: w, mountPath: /w}], script: 'echo "$(workspaces.w.bound) [$(workspaces.w.path)]"'}]
