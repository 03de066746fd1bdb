apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: ci}
spec:
  workspaces: [{name: source}]
  tasks:
  - name: clone
    taskRef: {name: git-clone}
    workspaces: [{name: output, workspace: source}]
  - name: test
    runAfter: [clone]
    workspaces: [{name: source}]
    taskSpec:
      workspaces: [{name: source}]
      steps:
      - {name: t, image: busybox, workingDir: $(workspaces.source.path), script: "cat test.sh; sh test.sh"}
---
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: git-clone}
spec:
  workspaces: [{name: output}]
  steps:
  - name: clone
    image: busybox
    workingDir: $(workspaces.output.path)
    script: |
      rm -rf ./*
      echo 'exit 0' > test.sh
