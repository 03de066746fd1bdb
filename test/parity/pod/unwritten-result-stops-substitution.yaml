# References after an unwritten step result stay text.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      results: [{name: r}, {name: none}]
      script: |
        printf x > $(step.results.r.path)
    - name: b
      image: busybox
      env: [{name: ONE, value: "$(steps.a.results.r)"}, {name: TWO, value: "$(steps.a.results.none)"}, {name: THREE, value: "$(steps.a.results.r)"}]
      args: ["$(steps.a.results.r)"]
      script: |
        echo "$ONE $TWO $THREE $1"
