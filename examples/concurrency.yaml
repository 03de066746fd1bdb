# Two deployments to one environment. The second is queued until the first completes.
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: deploy
  annotations:
    millrace.dev/concurrency-group: deploy-$(params.environment)
spec:
  params:
  - {name: environment, default: staging}
  steps:
  - name: deploy
    image: busybox
    command: [echo, deploying to $(params.environment)]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  generateName: deploy-
spec:
  taskRef: {name: deploy}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  generateName: deploy-
spec:
  taskRef: {name: deploy}
