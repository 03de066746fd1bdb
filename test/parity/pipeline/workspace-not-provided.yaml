# A step that uses an unbound workspace fails the run.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - {name: t, taskSpec: {steps: [{name: s, image: busybox, command: [echo], args: ["$(workspaces.w.path)"]}]}}
