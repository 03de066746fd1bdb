# A failing step leaves a background process.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'sleep 300 & exit 4'}
    - {name: later, image: busybox, script: 'echo ok'}
