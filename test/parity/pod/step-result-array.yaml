# An array result in arguments and when values.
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
        echo '["p q", "r"]' > $(step.results.r.path)
    - name: show
      image: busybox
      args: ["$(steps.a.results.r[*])", "-$(steps.a.results.r[1])"]
      when: [{input: r, operator: in, values: ["$(steps.a.results.r[*])"]}]
      script: |
        printf "<%s>\n" "$@"
