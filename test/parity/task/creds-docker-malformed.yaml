# A malformed registry secret does not fail the step.
apiVersion: v1
kind: Secret
metadata: {name: b}
type: kubernetes.io/dockerconfigjson
stringData: {.dockerconfigjson: '{"auths":"none"}'}
---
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
- {name: b}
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
