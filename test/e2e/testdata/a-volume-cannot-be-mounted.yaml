# expect: Succeeded=Unknown reason=Pending message="configmap \"nowhere\" not found"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: a-volume-cannot-be-mounted-}
spec:
  workspaces: [{name: w, configMap: {name: nowhere}}]
  taskSpec:
    workspaces: [{name: w}]
    steps: [{name: s, image: busybox, command: ["true"]}]
