kind: Config
resolvers: [git]
---
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineRef: {resolver: git, params: [{name: url, value: https://example.dev/repository}, {name: revision, value: main}]}
---
kind: Moment
at: 3s
say: the resolver has not answered
---
kind: Moment
at: 5s
say: it has
answer:
  pipeline: |
    apiVersion: tekton.dev/v1
    kind: Pipeline
    metadata: {name: fetched, labels: {team: a}}
    spec: {tasks: [{name: a, taskSpec: {steps: [{image: x}]}}]}
