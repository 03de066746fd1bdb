# A step stays in its workingDir if an earlier step deletes and recreates it.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  workspaces:
  - name: w
    emptyDir: {}
  taskSpec:
    workspaces:
    - name: w
    steps:
    - name: a
      image: busybox:1
      script: rm -rf /workspace/w/r; mkdir /workspace/w/r; echo hi > /workspace/w/r/f
    - name: b
      image: busybox:1
      workingDir: /workspace/w/r
      script: cat f 2>/dev/null
