# The image of a step is absent and may not be pulled.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  timeout: 25s
  taskSpec:
    steps:
    - {name: s, image: "absent:never", imagePullPolicy: Never, script: echo}
