# A step with onError: continue is killed by a signal.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, onError: continue, script: 'kill -9 $$'}
    - {name: later, image: busybox, script: 'cat $(steps.step-s.exitCode.path)'}
