# A Task's default takes the other param's default, not the run's value.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: a, value: given}
  taskSpec:
    params:
    - {name: b, default: $(params.a)/app}
    - {name: a, default: base}
    steps:
    - image: busybox
      command: [echo]
      args: [$(params.a), $(params.b)]
