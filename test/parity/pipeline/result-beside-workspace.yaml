# One param holds both a result and a workspace path.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  pipelineSpec:
    workspaces: [{name: w}]
    tasks:
    - {name: a, taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["printf 'file' > $(results.r.path)"]}]}}
    - {name: t, workspaces: [{name: w}], params: [{name: v, value: $(workspaces.w.path)/$(tasks.a.results.r)}], taskSpec: {params: [{name: v}], workspaces: [{name: w}], steps: [{name: s, image: busybox, command: [echo], args: ["$(params.v)"]}]}}
