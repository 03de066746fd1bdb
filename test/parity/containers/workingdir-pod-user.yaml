# A workingDir belongs to the pod's user in /workspace, and to root inside a workspace.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  podTemplate:
    securityContext:
      runAsUser: 1000
  workspaces:
  - name: w
    emptyDir: {}
  taskSpec:
    workspaces:
    - name: w
    steps:
    - name: a
      image: busybox:1
      workingDir: /workspace/x/y
      script: stat -c "%u %a" . .. /workspace/w/r; touch f
    - name: b
      image: busybox:1
      workingDir: /workspace/w/r
      script: touch f 2>/dev/null || echo denied
