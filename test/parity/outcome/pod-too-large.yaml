# No node has the requested CPU, so the TaskRun times out.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  timeout: 8s
  taskSpec:
    steps:
    - {name: s, image: busybox, computeResources: {requests: {cpu: "999"}}, script: 'echo ok'}
