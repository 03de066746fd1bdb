# workspaces.NAME.bound works for a workspace that only the run names.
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
  workspaces: [{name: w, emptyDir: {}}]
  pipelineSpec:
    tasks:
    - {name: t, when: [{input: $(workspaces.w.bound), operator: in, values: ["true"]}], taskRef: {name: show}, params: [{name: v, value: "ran"}]}
