# A key for one repository gets a host alias and URL rewrites.
apiVersion: v1
kind: Secret
metadata:
  name: a
  annotations: {tekton.dev/git-0: git.example.test/org/a, tekton.dev/git-1: 'git.example.test:2222/org/b'}
type: kubernetes.io/ssh-auth
stringData: {ssh-privatekey: made-up-a}
---
apiVersion: v1
kind: Secret
metadata:
  name: b
  annotations: {tekton.dev/git-0: git.example.test}
type: kubernetes.io/ssh-auth
stringData: {ssh-privatekey: made-up-b}
---
apiVersion: v1
kind: Secret
metadata:
  name: c
  annotations: {tekton.dev/git-0: 'https://git.example.test'}
type: kubernetes.io/basic-auth
stringData: {username: user, password: made-up-c}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: builder}
secrets:
- {name: a}
- {name: b}
- {name: c}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  serviceAccountName: builder
  taskSpec:
    steps:
    - {image: busybox, script: cd; grep -n "" .ssh/config .gitconfig}
