# Without known_hosts, the SSH config does not accept unknown hosts.
apiVersion: v1
kind: Secret
metadata:
  name: a
  annotations: {tekton.dev/git-0: git.example.test}
type: kubernetes.io/ssh-auth
stringData: {ssh-privatekey: made-up}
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
    steps:
    - {name: s, image: busybox, script: 'cat ~/.ssh/config; ls ~/.ssh'}
