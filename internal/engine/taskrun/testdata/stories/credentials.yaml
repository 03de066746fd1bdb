# What the ServiceAccount has for git and registries is mounted, and laid out by the
# entrypoint. The controller reads what a secret is for, and passes on nothing of what
# is in it.
apiVersion: v1
kind: Secret
metadata: {name: git.example, annotations: {tekton.dev/git-0: "https://github.com", tekton.dev/git-1: "https://gitlab.com", tekton.dev/docker-0: "https://gcr.io"}}
type: kubernetes.io/basic-auth
stringData: {username: canary-user, password: canary-password}
---
apiVersion: v1
kind: Secret
metadata: {name: key, annotations: {tekton.dev/git-0: github.com}}
type: kubernetes.io/ssh-auth
stringData: {ssh-privatekey: canary-key}
---
apiVersion: v1
kind: Secret
metadata: {name: pull}
type: kubernetes.io/dockerconfigjson
stringData: {.dockerconfigjson: canary-config}
---
apiVersion: v1
kind: Secret
metadata: {name: other, annotations: {tekton.dev/git-0: github.com}}
type: Opaque
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: builder}
secrets: [{name: git.example}, {name: key}, {name: gone}, {name: pull}, {name: other}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: trusted}
spec:
  serviceAccountName: builder
  taskSpec:
    steps:
    - {name: a, image: busybox:1, script: x}
    - {name: b, image: busybox:1, script: ls $(credentials.path)}
---
kind: Moment
at: 5s
say: the run has its pod, and no secret is read any more
