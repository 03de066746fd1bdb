apiVersion: tekton.dev/v1
kind: Task
metadata: {name: gone}
spec:
  workspaces: [{name: source}]
  steps:
  - name: s
    image: busybox
    workingDir: $(workspaces.source.path)
    script: |
      exit 1
