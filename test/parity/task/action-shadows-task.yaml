# A StepAction's default wins over a task param of the same name; undeclared ones propagate.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: action}
spec:
  params:
  - {name: a, default: action}
  env:
  - {name: A, value: $(params.a)}
  workingDir: $(params.dir)
  image: busybox
  script: echo $A; pwd
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: a, value: run}
  - {name: dir, value: /tmp}
  taskSpec:
    steps:
    - name: use
      ref: {name: action}
