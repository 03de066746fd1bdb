# An undeclared param in stepTemplate.env.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  taskSpec:
    stepTemplate:
      env:
      - {name: A, value: $(params.none)}
    steps:
    - {image: busybox, script: echo "$A"}
