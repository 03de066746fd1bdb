# A cluster reference has an empty namespace.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec:
  steps: [{name: s, image: busybox, script: 'echo ok'}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskRef:
    resolver: cluster
    params:
    - {name: kind, value: "task"}
    - {name: name, value: "t"}
    - {name: namespace, value: ""}
