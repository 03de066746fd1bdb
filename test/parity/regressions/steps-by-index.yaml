# /tekton/steps/0/exitCode
# Right: every run ends Succeeded=True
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
      script: exit 3
    - image: busybox
      script: test "$(cat /tekton/steps/0/exitCode)" = 3
