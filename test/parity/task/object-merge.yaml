# The run's object keys are merged over the default's.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - name: o
    value: {b: given}
  taskSpec:
    params:
    - name: o
      default: {a: one, b: two}
      type: object
      properties:
        a: {type: string}
        b: {type: string}
    steps:
    - image: busybox
      command: [echo]
      args: [$(params.o.a), $(params.o.b)]
