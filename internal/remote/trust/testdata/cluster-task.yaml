apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: signed
  annotations:
    tekton.dev/signature: MEUCIF16J7YstpvEKSmag8ufNcO34k6GUYxH0UH9KGMMLxh0AiEAnjDFCLeXYaCpiOvec/n2hy885rBWN9ggvwtSQK7V3LQ=
  namespace: millrace-signed
spec:
  params: [{name: p, default: 1}]
  results: [{name: r}]
  steps: [{image: busybox, timeout: 90s, script: echo signed}]
