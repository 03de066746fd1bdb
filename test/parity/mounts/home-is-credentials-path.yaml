# HOME is the credentials directory itself. Tekton empties the files.
apiVersion: v1
kind: Secret
metadata: {name: git, annotations: {tekton.dev/git-0: "https://git.example.com"}}
type: kubernetes.io/basic-auth
stringData: {username: bot, password: dummy}
---
apiVersion: v1
kind: Secret
metadata: {name: registry, annotations: {tekton.dev/docker-0: "https://registry.example.com"}}
type: kubernetes.io/basic-auth
stringData: {username: bot, password: dummy}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: builder}
secrets: [{name: git}, {name: registry}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  serviceAccountName: builder
  taskSpec:
    steps: [{name: s, image: busybox, env: [{name: HOME, value: $(credentials.path)}], script: "cd; wc -c .gitconfig .git-credentials .docker/config.json"}]
