# a secret of the ServiceAccount has an annotation of the wrong form; the step needs no git
# Right: every run ends Succeeded=True
apiVersion: v1
kind: Secret
metadata:
  name: basic
  annotations:
    tekton.dev/git-0: git.example.test
type: kubernetes.io/basic-auth
stringData:
  username: builder
  password: made-up-basic
---
apiVersion: v1
kind: Secret
metadata:
  name: ssh
  annotations:
    tekton.dev/git-0: https://git.example.test
type: kubernetes.io/ssh-auth
stringData:
  ssh-privatekey: made-up-ssh
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: basic
secrets:
- name: basic
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ssh
secrets:
- name: ssh
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: basic-without-scheme
spec:
  serviceAccountName: basic
  taskSpec:
    steps:
    - image: busybox
      script: 'true'
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: ssh-with-scheme
spec:
  serviceAccountName: ssh
  taskSpec:
    steps:
    - image: busybox
      script: 'true'
