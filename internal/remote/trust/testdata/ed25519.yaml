apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: signed
  annotations:
    tekton.dev/signature: +yfvwJg51cY2u6QIVdow9/zp4AR+Tv6411HzNOEUsg1Y0qzAik6PRMjabJz3qKP4NDexqKqfNqd8sogIsSNRDw==
spec:
  params: [{name: p, default: 1}]
  results: [{name: r}]
  steps: [{image: busybox, timeout: 90s, script: echo signed}]
