# a sidecar with a command that ends well runs once
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  workspaces:
  - name: w
    emptyDir: {}
  timeout: 100s
  taskSpec:
    sidecars:
    - name: seed
      image: busybox
      command:
      - sh
      - -c
      - echo row >> /workspace/w/log
    workspaces:
    - name: w
    steps:
    - image: busybox
      script: sleep 15; wc -l /workspace/w/log; test $(wc -l < /workspace/w/log) = 1
