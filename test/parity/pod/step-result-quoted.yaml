# A step result that is a JSON string is unquoted.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results: [{name: r, value: "$(steps.a.results.r)"}]
    steps:
    - name: a
      image: busybox
      results: [{name: r}]
      script: |
        echo '"a\u0041 b"' > $(step.results.r.path)
    - name: show
      image: busybox
      args: ["$(steps.a.results.r)"]
      script: |
        printf "<%s>\n" "$@"
