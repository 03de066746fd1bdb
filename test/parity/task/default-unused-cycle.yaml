# A cycle among unused defaults does not fail the run.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  taskSpec:
    params:
    - {name: a, default: $(params.b)}
    - {name: b, default: $(params.a)}
    steps:
    - image: busybox
      command: [echo]
      args: [ok]
