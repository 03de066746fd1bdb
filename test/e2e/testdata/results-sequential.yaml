# three steps leave 1500 bytes each
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results:
    - name: a
    - name: b
    - name: c
    steps:
    - image: busybox
      script: head -c 1500 /dev/zero | tr "\0" x > $(results.a.path)
    - image: busybox
      script: head -c 1500 /dev/zero | tr "\0" x > $(results.b.path)
    - image: busybox
      script: head -c 1500 /dev/zero | tr "\0" x > $(results.c.path)
