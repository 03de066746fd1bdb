kind: TaskRun
metadata: {name: theirs}
spec:
  managedBy: kueue.x-k8s.io/multikueue
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
