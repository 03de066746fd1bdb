# A task result that comes from a skipped step is absent.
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
      when: [{input: a, operator: in, values: [b]}]
      results: [{name: r}]
      script: |
        printf x > $(step.results.r.path)
