# a step writes into the workingDir of a later step, which on Tekton is there from the start
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - image: busybox
      script: echo 1 > /workspace/build/f
    - image: busybox
      workingDir: /workspace/build
      script: test -f f
