# Two steps have workingDirs below /workspace/out, but only the second mounts the workspace there.
# Right result: the workspace holds only "dist".
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces: [{name: out, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: out}]
    steps:
    - {name: scratch, image: busybox, workingDir: /workspace/out/tmp, script: "touch x"}
    - {name: pack, image: busybox, workingDir: /workspace/out/dist, workspaces: [{name: out}], script: "ls -A /workspace/out"}
