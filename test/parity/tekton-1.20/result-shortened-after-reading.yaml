# A step writes 2 KiB to a result. The next step reads it, and the last one shortens it.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - {name: write, image: busybox, script: 'head -c 2048 /dev/zero | tr "\0" x > $(results.r.path)'}
    - {name: read, image: busybox, script: 'wc -c < $(results.r.path)'}
    - {name: shorten, image: busybox, script: 'printf short > $(results.r.path)'}
