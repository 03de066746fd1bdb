# a stepTemplate has a command, and one step has a script
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    stepTemplate:
      image: busybox
      command:
      - sh
      - -c
    steps:
    - name: a
      args:
      - echo a
    - name: b
      script: |
        echo b
