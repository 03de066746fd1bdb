# A workspace named only in a run value reaches the embedded task.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  params: [{name: dir, value: $(workspaces.w.path)}]
  pipelineSpec:
    tasks:
    - {name: t, taskSpec: {steps: [{name: s, image: busybox, command: [sh, -c], args: ["ls -d $(params.dir)"]}]}}
