apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: signed
  annotations:
    tekton.dev/signature: MEUCIQC8YLU9S5KESRXxu7nW5Sa/apuAgDdzvHeE95Uw8Wq/5AIgVuZV5XWyb9Yq3RTgJOpvXlxLq101K74+2c12JFFcPDY=
spec:
  params: [{name: p, default: 1}]
  results: [{name: r}]
  steps: [{image: busybox, timeout: 90s, script: echo signed}]
