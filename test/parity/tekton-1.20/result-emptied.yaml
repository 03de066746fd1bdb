# A step writes 2 KiB to a result, and the next step empties the file.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - {name: write, image: busybox, script: 'head -c 2048 /dev/zero | tr "\0" x > $(results.r.path)'}
    - {name: empty, image: busybox, script: ': > $(results.r.path)'}
