# A workspace path in a param value follows each step's own mountPath.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  workspaces:
  - name: w
    emptyDir: {}
  params:
  - {name: a, value: $(workspaces.w.path)}
  taskSpec:
    workspaces:
    - {name: w}
    steps:
    - workspaces:
      - {name: w, mountPath: /one}
      image: busybox
      command: [echo]
      args: [$(params.a)]
    - workspaces:
      - {name: w}
      image: busybox
      command: [echo]
      args: [$(params.a)]
