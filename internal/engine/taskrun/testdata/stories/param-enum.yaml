# A parameter may have a list of the only values that are accepted.
kind: Config
paramEnum: true
---
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: deploy}
spec:
  params:
  - {name: stage, enum: [test, production], default: test}
  steps: [{name: a, image: busybox:1, script: deploy to $(params.stage)}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: hasty}
spec:
  params: [{name: stage, value: prod}]
  taskRef: {name: deploy}
