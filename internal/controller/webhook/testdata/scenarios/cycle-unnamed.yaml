# Right: refused, and the message names the tasks of the cycle.
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: cycle-unnamed}
spec:
  tasks:
  - {name: clone-repository, taskRef: {name: x}, runAfter: [deploy-to-staging]}
  - {name: build-container, taskRef: {name: x}, runAfter: [clone-repository]}
  - {name: deploy-to-staging, taskRef: {name: x}, runAfter: [build-container]}
