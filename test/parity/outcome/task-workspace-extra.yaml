# A TaskRun binds a workspace that its Task does not declare.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec:
  steps:
  - {name: s, image: busybox, script: 'echo ok'}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskRef: {name: t}
  workspaces: [{name: w, emptyDir: {}}]
