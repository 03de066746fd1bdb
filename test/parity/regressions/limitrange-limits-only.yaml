# steps with limits only get a share of the LimitRange's default request
# Right: every run ends Succeeded=True
apiVersion: v1
kind: LimitRange
metadata:
  name: l
spec:
  limits:
  - type: Container
    defaultRequest:
      cpu: 90m
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  timeout: 90s
  taskSpec:
    stepTemplate:
      computeResources:
        limits:
          cpu: '2'
    steps:
    - image: busybox
      script: 'true'
    - image: busybox
      script: 'true'
    - image: busybox
      script: 'true'
