# A param may be part of the name of another variable.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: ws, value: w}
  - {name: res, value: r}
  workspaces:
  - name: w
    emptyDir: {}
  taskSpec:
    results:
    - {name: r}
    steps:
    - image: busybox
      command: [echo]
      args: [$(workspaces.$(params.ws).path), $(results.$(params.res).path)]
