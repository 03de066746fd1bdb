# Defaults refer to each other in a chain.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  taskSpec:
    params:
    - {name: a, default: $(context.taskRun.name)}
    - {name: b, default: $(params.a)/b}
    - {name: c, default: $(params.b)/c}
    steps:
    - image: busybox
      command: [echo]
      args: [$(params.c)]
