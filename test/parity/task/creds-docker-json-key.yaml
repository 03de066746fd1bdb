# A registry password may have several lines.
apiVersion: v1
kind: Secret
metadata:
  name: a
  annotations: {tekton.dev/docker-0: 'https://reg.example.test'}
type: kubernetes.io/basic-auth
stringData:
  username: _json_key
  password: |
    {
     "key": "made-up"
    }
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: builder}
secrets:
- {name: a}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  serviceAccountName: builder
  taskSpec:
    steps:
    - {image: busybox, script: cat ~/.docker/config.json}
