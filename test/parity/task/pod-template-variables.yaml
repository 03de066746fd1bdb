# Params work in the pod template, also as nodeSelector keys.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: key, value: kubernetes.io/os}
  - {name: os, value: linux}
  - {name: env, value: NAME}
  timeout: 2m
  podTemplate:
    nodeSelector: {$(params.key): $(params.os)}
    env:
    - {name: $(params.env), value: $(params.os)}
  taskSpec:
    steps:
    - {image: busybox, script: echo $NAME}
