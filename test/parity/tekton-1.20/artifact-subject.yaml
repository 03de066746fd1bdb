# alpha: A step marks an output with subject, in the step's file and in the task's. Each run has one output, because Tekton lists several in random order.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: step}
spec:
  taskSpec:
    steps:
    - name: write
      image: busybox
      script: |
        echo '{"outputs":[{"name":"image","subject":true,"values":[{"uri":"pkg:x","digest":{"sha256":"0a"}}]}]}' > $(step.artifacts.path)
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: task}
spec:
  taskSpec:
    steps:
    - name: write
      image: busybox
      script: |
        echo '{"outputs":[{"name":"image","subject":true,"values":[{"uri":"pkg:x","digest":{"sha256":"0a"}}]}]}' > $(artifacts.path)
