# The ServiceAccount lists a Secret that does not exist.
apiVersion: v1
kind: ServiceAccount
metadata: {name: sa}
secrets: [{name: absent}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  serviceAccountName: sa
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
