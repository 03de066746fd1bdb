# Two deployments to one environment. The second is queued while the first, which takes ten minutes, runs.
# page: docs/use/concurrency.md
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: deploy
  annotations:
    millrace.dev/concurrency-group: deploy-$(params.environment)
spec:
  params:
  - name: environment
    default: staging
  - name: seconds
    default: "0"
  steps:
  - name: deploy
    image: busybox
    command: [sleep, $(params.seconds)]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: first
spec:
  taskRef:
    name: deploy
  params:
  - name: seconds
    value: "600"
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: second
spec:
  taskRef:
    name: deploy
