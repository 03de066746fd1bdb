# A TaskRun with retries refers to a Task that does not exist.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  retries: 1
  taskRef: {name: absent}
