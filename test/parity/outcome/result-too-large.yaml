# A result does not fit in the termination message.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - {name: s, image: busybox, script: 'head -c 5000 /dev/zero | tr "\0" x > $(results.r.path)'}
