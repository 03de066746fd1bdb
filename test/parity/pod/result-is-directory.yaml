# A result that cannot be read fails the step.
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
        mkdir $(results.r.path)
