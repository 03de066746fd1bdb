# lax: a run has an unknown field outside its embedded spec.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  colour: red
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'exit 3'}
