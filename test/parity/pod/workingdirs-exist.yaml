# All working directories exist before the first step, those of skipped steps too.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w}]
    steps:
    - name: a
      image: busybox
      script: |
        ls -d /workspace/x/y /workspace/w/sub
    - name: b
      image: busybox
      workingDir: /workspace/x/y
      when: [{input: a, operator: in, values: [b]}]
      script: |
        pwd
    - name: c
      image: busybox
      workingDir: /workspace/w/sub
      script: |
        pwd
