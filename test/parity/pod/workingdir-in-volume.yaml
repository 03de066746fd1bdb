# A working directory in a volume outside /workspace exists from the start.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w, mountPath: /data}]
    steps:
    - name: a
      image: busybox
      script: |
        echo x > /data/sub/f
    - name: b
      image: busybox
      workingDir: /data/sub
      script: |
        cat f
