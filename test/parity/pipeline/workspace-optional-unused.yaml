# An optional workspace that no step refers to is not propagated.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  pipelineSpec:
    tasks:
    - {name: t, taskSpec: {workspaces: [{name: w, optional: true}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["test -d /workspace/w && echo mounted || echo absent"]}]}}
