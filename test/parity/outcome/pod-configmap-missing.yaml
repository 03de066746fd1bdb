# A workspace names a ConfigMap that does not exist, so the TaskRun times out.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  timeout: 15s
  workspaces: [{name: w, configMap: {name: absent}}]
  taskSpec:
    workspaces: [{name: w}]
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
