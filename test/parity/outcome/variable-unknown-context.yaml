# A referenced Task uses a pipeline variable outside a pipeline.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec:
  steps:
  - {name: s, image: busybox, script: 'echo ''$(context.pipelineRun.name) $(tasks.status)''; exit 1'}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskRef: {name: t}
