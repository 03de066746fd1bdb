# Variables in a param value are expanded in a step's when expression.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: a, value: $(workspaces.w.bound)}
  workspaces:
  - name: w
    emptyDir: {}
  taskSpec:
    steps:
    - when:
      - input: $(params.a)
        operator: in
        values: ['true']
      image: busybox
      command: [echo]
      args: [ran]
