# The second of three steps fails.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
    - {name: fails, image: busybox, script: 'echo bad >&2; exit 42'}
    - {name: later, image: busybox, script: 'echo ok'}
