# expect: Succeeded=False reason=TaskRunResultLargerThanAllowedLimit message="\"a\" has 5000 bytes"
# a result of 5000 bytes
# Right: fails, and the condition says that a result was too large
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results:
    - name: a
    steps:
    - image: busybox
      script: head -c 5000 /dev/zero | tr "\0" x > $(results.a.path)
