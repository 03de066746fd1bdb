# A taskRef refers to a Pipeline.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec:
  steps: [{name: s, image: busybox, script: 'echo ok'}]
---
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: p}
spec:
  tasks: [{name: a, taskRef: {name: t}}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskRef:
    resolver: cluster
    params:
    - {name: kind, value: "pipeline"}
    - {name: name, value: "p"}
    - {name: namespace, value: "$(context.taskRun.namespace)"}
