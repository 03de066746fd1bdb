# Path variables work in a StepAction's defaults and in the values passed to it.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: action}
spec:
  params:
  - {name: a, default: $(workspaces.w.path)}
  - {name: b}
  - {name: c}
  results:
  - {name: own}
  image: busybox
  command: [echo]
  args: [$(params.a), $(params.b), $(params.c), $(results.r.path)]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: t, value: $(context.taskRun.name)}
  workspaces:
  - name: w
    emptyDir: {}
  taskSpec:
    results:
    - {name: r}
    steps:
    - name: use
      ref: {name: action}
      params:
      - {name: b, value: $(params.t)}
      - {name: c, value: $(step.results.own.path)}
