# Each attempt of a TaskRun times out.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  timeout: 5s
  retries: 1
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'sleep 300'}
