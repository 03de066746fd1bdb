# Exit codes of commands that a signal ends.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      onError: continue
      script: |
        kill -9 $$
    - name: b
      image: busybox
      script: |
        cat $(steps.step-a.exitCode.path)
        kill -9 $$
