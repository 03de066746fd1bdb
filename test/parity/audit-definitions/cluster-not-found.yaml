# The cluster resolver finds no Task.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskRef:
    resolver: cluster
    params:
    - {name: kind, value: "task"}
    - {name: name, value: "t"}
    - {name: namespace, value: "$(context.taskRun.namespace)"}
