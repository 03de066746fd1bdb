# A StepAction's script writes a task result.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: a}
spec: {image: busybox, script: printf x > $(results.r.path)}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r}]
    steps: [{name: s, ref: {name: a}}]
