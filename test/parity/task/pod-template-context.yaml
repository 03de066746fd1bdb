# Context variables in the pod template stay as text.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  podTemplate:
    env:
    - {name: A, value: $(context.taskRun.name)}
  taskSpec:
    steps:
    - {image: busybox, script: echo "$A"}
