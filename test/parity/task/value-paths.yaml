# Workspace, exit-code and credential variables in a param value are expanded.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  workspaces:
  - name: w
    emptyDir: {}
  params:
  - {name: a, value: '$(workspaces.w.path) $(workspaces.w.bound) [$(workspaces.w.claim)] $(workspaces.opt.bound) [$(workspaces.opt.path)] $(credentials.path)
      $(steps.step-s.exitCode.path)'}
  taskSpec:
    workspaces:
    - {name: w}
    - {name: opt, optional: true}
    steps:
    - name: s
      image: busybox
      command: [echo]
      args: [$(params.a)]
