# two task results take their value from one step result
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results:
    - name: a
      value: $(steps.gen.results.x)
    - name: b
      value: $(steps.gen.results.x)
    steps:
    - name: gen
      image: busybox
      script: |
        printf one > $(step.results.x.path)
      results:
      - name: x
