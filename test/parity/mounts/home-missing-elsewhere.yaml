# HOME is missing outside the workspaces, and the account has only a git login. Tekton does not copy the login.
apiVersion: v1
kind: Secret
metadata: {name: git, annotations: {tekton.dev/git-0: "https://git.example.com"}}
type: kubernetes.io/basic-auth
stringData: {username: bot, password: dummy}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: builder}
secrets: [{name: git}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  serviceAccountName: builder
  taskSpec:
    steps: [{name: s, image: busybox, env: [{name: HOME, value: /home/git}], script: cat ~/.git-credentials}]
