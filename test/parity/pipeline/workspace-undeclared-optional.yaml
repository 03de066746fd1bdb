# A task's optional workspace may map to one that the run omits.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - {name: t, workspaces: [{name: w}], taskSpec: {workspaces: [{name: w, optional: true}], steps: [{name: s, image: busybox, command: [echo], args: ["$(workspaces.w.bound)"]}]}}
