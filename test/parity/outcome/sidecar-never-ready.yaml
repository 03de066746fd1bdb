# A sidecar never becomes ready, so the TaskRun times out.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  timeout: 15s
  taskSpec:
    sidecars: [{name: side, image: busybox, command: [sleep, "300"], readinessProbe: {exec: {command: ["false"]}}}]
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
