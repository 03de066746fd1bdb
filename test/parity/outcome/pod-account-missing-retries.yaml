# A TaskRun with retries names a ServiceAccount that does not exist.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  retries: 1
  serviceAccountName: absent
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
