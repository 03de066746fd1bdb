# A TaskRun's taskRef has another kind than Task, and no apiVersion. Tekton rejects the run. Millrace ignores the kind.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: task}
spec:
  steps:
  - name: show
    image: busybox
    command: [echo]
    args: [$(context.task.name)]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  taskRef: {name: task, kind: ClusterTask}
