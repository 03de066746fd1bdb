# notin holds for a skipped step's result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      when: [{input: a, operator: in, values: [b]}]
      results: [{name: r}]
      script: |
        true
    - name: b
      image: busybox
      when: [{input: "$(steps.a.results.r)", operator: notin, values: [x, ""]}]
      script: |
        echo ran
