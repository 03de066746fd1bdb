# A later step keeps the changes in a shared HOME, and has its own /tekton/creds.
apiVersion: v1
kind: Secret
metadata:
  name: a
  annotations: {tekton.dev/git-0: 'https://git.example.test'}
type: kubernetes.io/basic-auth
stringData: {username: user, password: made-up}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: builder}
secrets: [{name: a}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  serviceAccountName: builder
  taskSpec:
    stepTemplate: {env: [{name: HOME, value: /tekton/home}]}
    steps:
    - {name: s, image: busybox, script: 'sleep 5; echo changed > ~/.gitconfig; touch /tekton/creds/mine'}
    - {name: later, image: busybox, script: 'cat ~/.gitconfig; ls -A /tekton/creds'}
