# Special characters in a login, and a URL without a scheme.
apiVersion: v1
kind: Secret
metadata:
  name: a
  annotations: {tekton.dev/git-0: 'https://git.example.test:8443', tekton.dev/git-1: other.example.test}
type: kubernetes.io/basic-auth
stringData: {username: corp\me@example.test, password: 'p@ss/w:rd #1'}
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
    - {image: busybox, script: cd; grep -n "" .gitconfig .git-credentials}
