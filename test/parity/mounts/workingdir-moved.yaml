# The first step renames the second step's workingDir. Tekton runs the second step in the renamed directory.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w}]
    steps:
    - {name: unpack, image: busybox, script: "cd /workspace/w; echo code > build/main; mv build build-1.0"}
    - {name: test, image: busybox, workingDir: /workspace/w/build, script: "echo files: $(ls)"}
