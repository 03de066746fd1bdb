# No controller handles the resolver, so resolution times out.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskRef: {resolver: absent}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: p}
spec:
  pipelineRef: {resolver: absent}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: q}
spec:
  pipelineSpec:
    tasks: [{name: a, taskRef: {resolver: absent}}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: s}
spec:
  taskSpec:
    steps: [{name: s, ref: {resolver: absent}}]
