# The runtime rejects a relative workingDir.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox:1
      workingDir: sub/dir
      script: pwd
