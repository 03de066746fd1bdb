# A step timeout fails the run and keeps the result.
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
      timeout: 5s
      script: |
        printf x > $(results.r.path)
        sleep 100
    - name: b
      image: busybox
      script: |
        echo never
