# A default refers to an element and a key of run values.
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
  params: [{name: l, value: [p, q]}, {name: o, value: {k: v}}]
  pipelineSpec:
    params: [{name: a, default: "$(params.l[1])-$(params.o.k)"}]
    tasks:
    - {name: t, taskRef: {name: show}, params: [{name: v, value: "$(params.a)"}]}
