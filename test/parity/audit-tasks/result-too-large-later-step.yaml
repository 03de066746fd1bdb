# The step after one with an oversized result still runs.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - {name: s, image: busybox, script: 'head -c 5000 /dev/zero | tr "\0" x > $(results.r.path)'}
    - {name: later, image: busybox, script: 'echo ok'}
