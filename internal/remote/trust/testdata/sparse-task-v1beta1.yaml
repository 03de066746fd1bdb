apiVersion: tekton.dev/v1beta1
kind: Task
metadata:
  name: signed
  annotations:
    tekton.dev/signature: MEYCIQCF1YNXLkBLqAWY+e9yCT1jBCtKxVPW03z5uQIE2M19AgIhAN7xwYWKNOoGqnRmA/rQ/57hzUjnaR17fA1mr89n7ekh
spec:
  params: [{name: p, default: 1}]
  results: [{name: r}]
  steps: [{image: busybox, timeout: 90s, script: echo signed}]
