# The last value of a result wins, even if it equals the first.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - name: a
      image: busybox
      script: |
        printf 1 > $(results.r.path)
    - name: b
      image: busybox
      script: |
        printf 2 > $(results.r.path)
    - name: c
      image: busybox
      script: |
        printf 1 > $(results.r.path)
