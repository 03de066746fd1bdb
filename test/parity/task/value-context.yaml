# Context variables in a param value are expanded.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: a, value: $(context.taskRun.name) $(context.taskRun.namespace) $(context.taskRun.uid) $(context.task.name) $(context.task.retry-count)}
  taskSpec:
    steps:
    - image: busybox
      command: [echo]
      args: [$(params.a)]
