# a misspelt serviceAccountName
# Right: fails at once with PodCreationFailed
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  serviceAccountName: bulider
  taskSpec:
    steps:
    - name: s
      image: busybox:1
      script: echo
