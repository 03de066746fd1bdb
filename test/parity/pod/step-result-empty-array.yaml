# An empty array result becomes one empty argument.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      results: [{name: r, type: array}]
      script: |
        printf [] > $(step.results.r.path)
    - name: show
      image: busybox
      args: ["x", "$(steps.a.results.r[*])", "z"]
      script: |
        printf "<%s>\n" "$@"
