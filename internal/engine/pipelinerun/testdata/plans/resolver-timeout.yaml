# The timeout of a run expires while it waits for a resolver.
kind: Config
resolvers: [absent]
---
kind: PipelineRun
metadata: {name: run}
spec:
  timeouts: {pipeline: 8s}
  pipelineRef: {resolver: absent}
---
kind: Moment
at: 7s
say: the resolver has not answered
---
kind: Moment
at: 8s
say: the timeout has expired
