# The three kinds of registry secret are merged.
apiVersion: v1
kind: Secret
metadata:
  name: a
  annotations: {tekton.dev/docker-0: a.example.test}
type: kubernetes.io/basic-auth
stringData: {username: user, password: made-up-a}
---
apiVersion: v1
kind: Secret
metadata: {name: b}
type: kubernetes.io/dockerconfigjson
stringData: {.dockerconfigjson: '{"auths":{"a.example.test":{"auth":"b2xk"},"b.example.test":{"password":"made-up","username":"u"}}}'}
---
apiVersion: v1
kind: Secret
metadata: {name: c}
type: kubernetes.io/dockercfg
stringData: {.dockercfg: '{"b.example.test":{"auth":"b2xk"},"c.example.test":{"auth":"Yw=="}}'}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: builder}
secrets:
- {name: a}
- {name: b}
- {name: c}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  serviceAccountName: builder
  taskSpec:
    steps:
    - {image: busybox, script: cat ~/.docker/config.json}
