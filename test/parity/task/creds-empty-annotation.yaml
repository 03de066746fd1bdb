# An empty annotation does not fail the step.
apiVersion: v1
kind: Secret
metadata:
  name: a
  annotations: {tekton.dev/git-0: '', tekton.dev/docker-0: ''}
type: kubernetes.io/basic-auth
stringData: {username: user, password: made-up-a}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: builder}
secrets:
- {name: a}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  serviceAccountName: builder
  taskSpec:
    steps:
    - {image: busybox, script: echo ran}
