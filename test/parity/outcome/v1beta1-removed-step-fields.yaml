# A failing v1beta1 step has fields that v1 removed.
apiVersion: tekton.dev/v1beta1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, tty: true, ports: [{containerPort: 80}], script: '[ -t 1 ] || echo no tty; exit 3'}
