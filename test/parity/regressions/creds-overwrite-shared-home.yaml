# what a step adds to .gitconfig and .docker/config.json in a shared HOME is there for the next
# Right: every run ends Succeeded=True
apiVersion: v1
kind: Secret
metadata:
  name: git
  annotations:
    tekton.dev/git-0: https://git.example.test
type: kubernetes.io/basic-auth
stringData:
  username: builder
  password: made-up-git
---
apiVersion: v1
kind: Secret
metadata:
  name: reg
  annotations:
    tekton.dev/docker-0: https://reg.example.test
type: kubernetes.io/basic-auth
stringData:
  username: builder
  password: made-up-reg
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: sa
secrets:
- name: git
- name: reg
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  serviceAccountName: sa
  taskSpec:
    stepTemplate:
      env:
      - name: HOME
        value: /tekton/home
    steps:
    - image: busybox
      script: |
        sleep 5
        echo "# mine" >> ~/.gitconfig
        echo '{"auths":{"mine.example.test":{}}}' > ~/.docker/config.json
    - image: busybox
      script: grep -c mine ~/.gitconfig ~/.docker/config.json
