# A task may require an optional pipeline workspace that it binds by name alone.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  pipelineSpec:
    workspaces: [{name: w, optional: true}]
    tasks:
    - {name: t, workspaces: [{name: w}], taskSpec: {workspaces: [{name: w}], steps: [{name: s, image: busybox, command: [echo], args: ["$(workspaces.w.path)"]}]}}
