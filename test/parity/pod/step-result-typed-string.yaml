# A step result of type string keeps its quotes in the task result.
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
      results: [{name: r, type: string}]
      script: |
        printf '"x"' > $(step.results.r.path)
    - name: show
      image: busybox
      args: ["$(steps.a.results.r)"]
      script: |
        printf "<%s>\n" "$@"
