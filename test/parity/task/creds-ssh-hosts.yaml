# Two keys for one host, a port, and known_hosts.
apiVersion: v1
kind: Secret
metadata:
  name: a
  annotations: {tekton.dev/git-0: git.example.test}
type: kubernetes.io/ssh-auth
stringData: {ssh-privatekey: made-up-a, known_hosts: one key}
---
apiVersion: v1
kind: Secret
metadata:
  name: b
  annotations: {tekton.dev/git-0: git.example.test, tekton.dev/git-1: 'other.example.test:2222'}
type: kubernetes.io/ssh-auth
stringData:
  ssh-privatekey: made-up-b
  known_hosts: |
    two key
---
apiVersion: v1
kind: Secret
metadata:
  name: c
  annotations: {tekton.dev/git-0: third.example.test}
type: kubernetes.io/ssh-auth
stringData: {ssh-privatekey: made-up-c}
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
    - {image: busybox, script: cd ~/.ssh; grep -n "" *; stat -c "%n %a" . *}
