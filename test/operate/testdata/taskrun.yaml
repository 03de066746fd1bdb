apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: NAME}
spec:
  taskRef: {name: task}
  params: [{name: word, value: NAME}]
