# A run value holds pipeline, task and workspace variables.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: show}
spec:
  params: [{name: v}]
  steps: [{name: s, image: busybox, command: [echo], args: ["$(params.v)"]}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: p, value: "$(context.pipeline.name) $(context.pipelineTask.retries) $(workspaces.w.bound) $(context.taskRun.name)"}]
  pipelineSpec:
    params: [{name: p}]
    workspaces: [{name: w, optional: true}]
    tasks:
    - {name: t, retries: 2, taskRef: {name: show}, params: [{name: v, value: "$(params.p)"}]}
