# an env value mentions $(results.x.path) of no declared result
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - image: busybox
      env:
      - name: A
        value: $(results.later.path)
      script: 'true'
