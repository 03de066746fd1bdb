# A cluster reference to a Task omits kind and has an unknown param.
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
    - {name: name, value: "t"}
    - {name: namespace, value: "$(context.taskRun.namespace)"}
    - {name: hue, value: "red"}
