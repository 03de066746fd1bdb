# A step of an embedded task has a miscased mountPath.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w}]
    steps: [{name: s, image: busybox, script: 'ls -d /w', workspaces: [{name: w, mountpath: /w}]}]
