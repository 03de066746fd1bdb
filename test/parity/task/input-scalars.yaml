# Numbers and booleans as param values and defaults.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: a, value: 3}
  - {name: b, value: true}
  - {name: c, value: 1.5}
  taskSpec:
    params:
    - {name: d, default: 8080}
    - {name: e, default: false}
    steps:
    - image: busybox
      command: [echo]
      args: [$(params.a), $(params.b), $(params.c), $(params.d), $(params.e)]
