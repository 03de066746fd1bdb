apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: ci}
spec:
  tasks: [{name: check, taskRef: {name: check}}]
