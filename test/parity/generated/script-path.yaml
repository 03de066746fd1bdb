# Each script prints its own path. Only Tekton's random suffix is ignored.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s1, image: busybox, script: echo $0}
    - {name: s2, image: busybox, script: echo $0 other-0-abcde}
