# A later step's HOME is a missing directory in the source workspace. It is not created for a git login.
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
  workspaces: [{name: source, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: source}]
    steps:
    - {name: clone, image: busybox, script: 'echo "before the clone: [$(ls -A $(workspaces.source.path))]"; test -z "$(ls -A $(workspaces.source.path))"'}
    - {name: build, image: busybox, env: [{name: HOME, value: $(workspaces.source.path)/.home}], script: 'mkdir "$HOME"; ls -A "$HOME"'}
