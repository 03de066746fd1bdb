apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: ci}
spec:
  workspaces: [{name: source}]
  tasks:
  - name: clone
    taskRef: {name: git-clone, kind: ClusterTask}
    workspaces: [{name: output, workspace: source}]
  - name: test
    runAfter: [clone]
    workspaces: [{name: source}]
    taskSpec:
      workspaces: [{name: source}]
      steps: [{name: s, image: busybox, script: ls $(workspaces.source.path)}]
