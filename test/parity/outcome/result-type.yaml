# A step writes a string to an array result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r, type: array}, {name: ok}]
    steps:
    - {name: s, image: busybox, script: 'printf x > $(results.r.path); printf y > $(results.ok.path)'}
