apiVersion: tekton.dev/v1
kind: Task
metadata:
  annotations:
    tekton.dev/signature: MEUCIQCbFgtU1JTDPG6aam5eo+R4caLqjAN3Z15hmxVOIK96YQIgFUjo5Z8rumj0FLaA7R9qBV8yIPOfr+ZTSaQIM5NGivU=
  name: signed
spec:
  params:
  - default: "1"
    name: p
  results:
  - name: r
  steps:
  - image: busybox
    name: ""
    resources: {}
    script: echo signed
    timeout: 1m30s
