# An undeclared param in a step's when expression is compared as text.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  taskSpec:
    steps:
    - when:
      - input: $(params.none)
        operator: notin
        values: [x]
      image: busybox
      command: [echo]
      args: [ran]
