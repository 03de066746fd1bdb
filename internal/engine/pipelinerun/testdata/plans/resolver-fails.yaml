kind: Config
resolvers: [git]
---
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineRef: {resolver: git, params: [{name: url, value: https://example.dev/repository}]}
---
kind: Moment
at: 5s
say: the resolver finds nothing
answer: {failure: "no such repository"}
