# A workingDir does not belong to the step's user.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox:1
      securityContext:
        runAsUser: 1000
      workingDir: /workspace/x
      script: touch f 2>/dev/null || echo denied
    - name: b
      image: busybox:1
      workingDir: /workspace/x
      script: touch f; ls
