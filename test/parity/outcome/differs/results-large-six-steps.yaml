# One of six steps writes a 3,000-byte result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - {name: s, image: busybox, script: 'head -c 3000 /dev/zero | tr "\0" x > $(results.r.path)'}
    - {name: s0, image: busybox, script: 'echo ok'}
    - {name: s1, image: busybox, script: 'echo ok'}
    - {name: s2, image: busybox, script: 'echo ok'}
    - {name: s3, image: busybox, script: 'echo ok'}
    - {name: s4, image: busybox, script: 'echo ok'}
