# A step result reaches args and other variables through $(NAME).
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
        printf x > $(step.results.r.path)
    - name: b
      image: busybox
      env: [{name: ONE, value: "$(steps.a.results.r)"}, {name: TWO, value: "2$(ONE)"}]
      args: ["$(TWO)", "$$(ONE)"]
      script: |
        echo "$TWO $1 $2"
