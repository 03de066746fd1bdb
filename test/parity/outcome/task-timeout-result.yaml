# A TaskRun times out after a step wrote a result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  timeout: 30s
  taskSpec:
    results: [{name: r}]
    steps:
    - {name: s, image: busybox, script: 'printf x > $(results.r.path)'}
    - {name: slow, image: busybox, script: 'sleep 300'}
