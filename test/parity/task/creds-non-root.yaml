# A step that cannot write its HOME finds the credentials in credentials.path.
apiVersion: v1
kind: Secret
metadata:
  name: a
  annotations: {tekton.dev/git-0: 'https://git.example.test'}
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
    - securityContext: {runAsUser: 1234}
      image: busybox
      script: cat $(credentials.path)/.git-credentials
