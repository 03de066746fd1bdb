# A step of a Task has a miscased mountPath.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec:
  workspaces: [{name: w}]
  steps: [{name: s, image: busybox, script: 'echo ok', workspaces: [{name: w, mountpath: /w}]}]
