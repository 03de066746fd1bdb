# A step writes a task result and a step result that have the same name.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - name: s
      image: busybox
      results: [{name: r}]
      script: printf task > $(results.r.path); printf step > $(step.results.r.path)
