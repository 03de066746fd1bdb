# A TaskRun times out in its first step.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  timeout: 10s
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'sleep 300'}
    - {name: later, image: busybox, script: 'echo ok'}
