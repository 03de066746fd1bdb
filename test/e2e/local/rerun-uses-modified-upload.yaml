apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: fmt}
spec:
  workspaces: [{name: source}]
  tasks:
  - name: check
    workspaces: [{name: source}]
    taskSpec:
      workspaces: [{name: source}]
      steps:
      - name: s
        image: busybox
        workingDir: $(workspaces.source.path)
        script: |
          before=$(cat a.txt)
          echo pretty > a.txt
          test "$before" = pretty
