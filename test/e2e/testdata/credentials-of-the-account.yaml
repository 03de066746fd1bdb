apiVersion: v1
kind: Secret
type: kubernetes.io/basic-auth
metadata: {name: login, annotations: {tekton.dev/git-0: "https://git.example", tekton.dev/docker-0: "https://registry.example"}}
stringData: {username: me, password: "p@ss"}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/dockerconfigjson
metadata: {name: pull}
stringData: {.dockerconfigjson: '{"auths":{"other.example":{"auth":"eDp5"}}}'}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: builder}
secrets: [{name: login}, {name: pull}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: credentials-of-the-account-}
spec:
  serviceAccountName: builder
  taskSpec:
    steps:
    - name: root
      image: busybox
      script: &check |
        set -x
        grep -qx 'https://me:p%40ss@git.example' $HOME/.git-credentials
        grep -q 'helper = store' $HOME/.gitconfig
        grep -q other.example $HOME/.docker/config.json
        grep -q registry.example $(credentials.path)/.docker/config.json
        [ "$(stat -c %a $HOME/.git-credentials)" = 600 ]
        test ! -e $HOME/.ssh
    - name: somebody
      image: busybox
      env: [{name: HOME, value: /tekton/home}]
      securityContext: {runAsUser: 1234}
      script: *check
