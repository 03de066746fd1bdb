# output that a child (exec > >(tee)) writes just after the script ends reaches stdoutConfig
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - image: busybox
      stdoutConfig:
        path: /workspace/o
      script: |
        #!/bin/bash
        exec > >(sleep 1; cat)
        echo hello
    - image: busybox
      script: grep hello /workspace/o
