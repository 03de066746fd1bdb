kind: Config
resolvers: [git]
---
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineRef: {resolver: git, params: [{name: url, value: https://example.dev/repository}]}
---
kind: Moment
at: 120s
say: nobody has answered
