# A step reads the exit code of one with onError: continue.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, onError: continue, script: 'exit 7'}
    - {name: later, image: busybox, script: 'cat $(steps.step-s.exitCode.path)'}
