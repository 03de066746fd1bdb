apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: signed
  annotations:
    tekton.dev/signature: MEUCIDDp6YKfaSLlDMJyW26ZPg/aeb1uDV9c4qQXZm5fN5MdAiEAnHcrPcGojGuvDKyA/aKyRFFeO4gSSObT4maOhiKMC+I=
spec:
  params: [{name: p, default: [a]}]
  tasks:
  - {name: a, taskRef: {name: signed}}
  - {name: b, taskSpec: {results: [{name: r}], steps: [{image: busybox, script: echo signed}]}}
