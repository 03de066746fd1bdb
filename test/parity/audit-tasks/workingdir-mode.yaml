# A missing workingDir has mode 0755, inside and outside /workspace.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s, image: busybox, workingDir: /workspace/a, script: 'stat -c %a .'}
    - {name: other, image: busybox, workingDir: /elsewhere/a, script: 'stat -c "%a %u" .'}
