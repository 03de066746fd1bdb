# A failed step reports its result, and later steps are skipped.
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
        printf x > $(results.r.path)
        exit 3
    - name: b
      image: busybox
      script: |
        echo never
