# A step with onError: continue times out.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, timeout: 2s, onError: continue, script: 'sleep 300'}
    - {name: later, image: busybox, script: 'echo ok'}
