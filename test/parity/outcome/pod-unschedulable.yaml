# No node matches the pod, so the TaskRun times out.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  timeout: 8s
  podTemplate: {nodeSelector: {absent: "true"}}
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
