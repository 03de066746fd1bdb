# lax: a step has both workingDir and workingdir.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, workingDir: /tmp, workingdir: /etc, script: 'pwd'}
