# A step is killed by SIGTERM.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'kill $$; sleep 5'}
    - {name: later, image: busybox, script: 'echo ok'}
