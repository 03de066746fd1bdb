# A TaskRun omits a required param.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec:
  params: [{name: p, type: string}]
  steps:
  - {name: s, image: busybox, script: 'echo $(params.p)'}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskRef: {name: t}
