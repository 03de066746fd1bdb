apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  annotations:
    tekton.dev/signature: MEQCICdHn1VzPgc/NYdx/hqAZaPuAThw1lkEDea+YlMWgqD1AiAaEvDNqt4T09IZn0QClwsDlJRMMvM7CyNcyOK5BEVuZg==
  name: signed
spec:
  params:
  - default:
    - a
    name: p
  tasks:
  - name: a
    taskRef:
      name: signed
  - name: b
    taskSpec:
      metadata: {}
      results:
      - name: r
      spec: null
      steps:
      - image: busybox
        name: ""
        resources: {}
        script: echo signed
