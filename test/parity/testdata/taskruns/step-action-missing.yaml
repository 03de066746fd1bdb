# No StepAction of that name, in the cache or on the server.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: without-action}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox:1, script: "true"}
    - {name: b, ref: {name: nowhere}}
