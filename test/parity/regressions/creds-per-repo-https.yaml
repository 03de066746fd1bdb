# two logins for two repositories of one host
# Right: every run ends Succeeded=True
apiVersion: v1
kind: Secret
metadata:
  name: one
  annotations:
    tekton.dev/git-0: https://git.example.test/org/one
type: kubernetes.io/basic-auth
stringData:
  username: builder
  password: made-up-one
---
apiVersion: v1
kind: Secret
metadata:
  name: two
  annotations:
    tekton.dev/git-0: https://git.example.test/org/two
type: kubernetes.io/basic-auth
stringData:
  username: builder
  password: made-up-two
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: sa
secrets:
- name: one
- name: two
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  serviceAccountName: sa
  taskSpec:
    steps:
    - image: busybox
      script: cat ~/.gitconfig ~/.git-credentials; grep -q useHttpPath ~/.gitconfig
