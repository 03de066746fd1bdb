# A TaskRun sets a breakpoint without the alpha flag.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  debug: {breakpoints: {onFailure: enabled}}
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
