# the built-in cluster resolver with plain values
# Right: (namespace resolver-cluster-warning) succeeds and kubectl prints no warning
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: t
spec:
  steps:
  - image: busybox
    script: 'true'
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskRef:
    resolver: cluster
    params:
    - name: kind
      value: task
    - name: name
      value: t
    - name: namespace
      value: resolver-cluster-warning
