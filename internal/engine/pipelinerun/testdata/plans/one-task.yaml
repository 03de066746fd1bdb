kind: Pipeline
metadata: {name: build-all, labels: {team: a, from: pipeline}, annotations: {note: of the pipeline, kubectl.kubernetes.io/last-applied-configuration: "{}", tekton.dev/v1beta1Resources: "{}"}}
spec:
  tasks: [{name: build, taskRef: {name: build}}]
---
kind: Task
metadata: {name: build}
spec: {steps: [{image: x, script: x}]}
---
kind: PipelineRun
metadata: {name: run, labels: {from: run}, annotations: {mine: "yes"}}
spec: {pipelineRef: {name: build-all}}
---
kind: Moment
at: 1s
say: nothing has happened yet
---
kind: Moment
at: 9s
say: the task succeeds
end: {run-build: {reason: Succeeded}}
---
kind: Moment
at: 10s
say: somebody looks again
