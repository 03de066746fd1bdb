# A Task declares one result twice.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r}, {name: r}]
    steps:
    - {name: s, image: busybox, script: 'printf 3 > $(results.r.path)'}
