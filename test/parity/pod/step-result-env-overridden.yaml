# The pod template overrides a variable that holds a step result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  podTemplate: {env: [{name: ONE, value: template}]}
  taskSpec:
    steps:
    - name: a
      image: busybox
      results: [{name: r}]
      script: |
        printf x > $(step.results.r.path)
    - name: b
      image: busybox
      env: [{name: ONE, value: "$(steps.a.results.r)"}]
      script: |
        echo $ONE
