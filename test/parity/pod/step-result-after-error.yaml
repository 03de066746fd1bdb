# A step with onError: continue still passes on its result.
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
      onError: continue
      script: |
        printf x > $(step.results.r.path)
        exit 4
    - name: show
      image: busybox
      args: ["$(steps.a.results.r)"]
      script: |
        printf "<%s>\n" "$@"
