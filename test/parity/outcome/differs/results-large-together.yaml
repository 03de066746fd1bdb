# Two steps each write 2,500 bytes of results.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: a}, {name: b}]
    steps:
    - {name: s, image: busybox, script: 'head -c 2500 /dev/zero | tr "\0" x > $(results.a.path)'}
    - {name: later, image: busybox, script: 'head -c 2500 /dev/zero | tr "\0" y > $(results.b.path)'}
