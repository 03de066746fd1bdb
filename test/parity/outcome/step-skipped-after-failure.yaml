# A step with a false when expression follows a failed step.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'exit 3'}
    - {name: later, image: busybox, when: [{input: a, operator: in, values: [b]}], script: 'echo ok'}
