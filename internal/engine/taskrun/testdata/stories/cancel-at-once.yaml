kind: TaskRun
metadata: {name: stillborn}
spec:
  status: TaskRunCancelled
  taskSpec:
    steps:
    - {name: a, image: busybox, script: sleep 99}
