# Each attempt writes a string to an array result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  retries: 1
  taskSpec:
    results: [{name: r, type: array}]
    steps:
    - {name: s, image: busybox, script: 'printf x > $(results.r.path)'}
