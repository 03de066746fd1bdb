# Numbers, null and nested JSON in step results.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results: [{name: r, value: "$(steps.a.results.r)"}, {name: deep, value: "$(steps.a.results.deep)"}]
    steps:
    - name: a
      image: busybox
      results: [{name: r}, {name: nil}, {name: deep}]
      script: |
        echo 1.50 > $(step.results.r.path)
        printf null > $(step.results.nil.path)
        printf '{"a": [1]}' > $(step.results.deep.path)
    - name: show
      image: busybox
      args: ["$(steps.a.results.r)", "$(steps.a.results.nil)", "$(steps.a.results.deep)"]
      script: |
        printf "<%s>\n" "$@"
