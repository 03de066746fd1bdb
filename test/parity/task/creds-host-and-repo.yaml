# Host logins come before repository logins, and annotations are sorted by URL.
apiVersion: v1
kind: Secret
metadata:
  name: repo
  annotations: {tekton.dev/git-0: 'https://git.example.test/org/z', tekton.dev/git-1: 'https://git.example.test/org/a'}
type: kubernetes.io/basic-auth
stringData: {username: user, password: made-up-repo}
---
apiVersion: v1
kind: Secret
metadata:
  name: host
  annotations: {tekton.dev/git-0: 'https://git.example.test/'}
type: kubernetes.io/basic-auth
stringData: {username: user, password: made-up-host}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: builder}
secrets:
- {name: repo}
- {name: host}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  serviceAccountName: builder
  taskSpec:
    steps:
    - {image: busybox, script: cd; grep -n "" .gitconfig .git-credentials}
