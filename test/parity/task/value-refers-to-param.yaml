# A param reference in a run's value stays as text.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: a, value: $(params.b)}
  taskSpec:
    params:
    - {name: a}
    - {name: b, default: other}
    steps:
    - image: busybox
      command: [echo]
      args: [$(params.a)]
