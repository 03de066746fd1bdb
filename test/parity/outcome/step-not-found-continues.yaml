# The command of a step with onError: continue does not exist.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, onError: continue, command: [/absent]}
    - {name: later, image: busybox, script: 'echo ok'}
