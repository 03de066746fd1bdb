# The retry count in a param value changes with each attempt.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: attempt, value: $(context.task.retry-count)}
  retries: 1
  taskSpec:
    steps:
    - {image: busybox, script: echo $(params.attempt); test $(params.attempt) = 1}
