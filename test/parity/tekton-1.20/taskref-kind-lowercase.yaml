# A TaskRun's taskRef has the kind "task" and no apiVersion. Tekton rejects the run. Millrace runs the Task.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: hello}
spec:
  steps: [{name: say, image: busybox, script: echo hello}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: hello}
spec:
  podTemplate: {securityContext: {runAsUser: 65532}}
  taskRef: {name: hello, kind: task}
