# /tekton/steps lists every step by index and by name.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      results: [{name: r}]
      script: |
        ls /tekton/steps
        readlink /tekton/steps/1
        printf x > $(step.results.r.path)
    - image: busybox
      script: |
        cat /tekton/steps/0/results/r /tekton/run/0/status/exitCode
