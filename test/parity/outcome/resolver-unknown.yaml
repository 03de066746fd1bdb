# No controller handles the named resolver, so the TaskRun times out.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  timeout: 8s
  taskRef: {resolver: absent}
