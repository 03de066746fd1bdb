# Runs a Task from another namespace.
# page: test/e2e/walkthroughs/servers/resolvers.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: from-namespace
spec:
  tasks:
  - name: greet
    taskRef:
      resolver: cluster
      params:
      - name: namespace
        value: shared-tasks
      - name: kind
        value: task
      - name: name
        value: greet
