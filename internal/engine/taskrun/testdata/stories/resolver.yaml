# The Task is in a repository, and a resolver of somebody else's fetches it.
kind: Config
resolvers: [git]
---
kind: TaskRun
metadata: {name: fetched}
spec:
  taskRef: {resolver: git, params: [{name: url, value: https://example.dev/repository}]}
---
kind: Moment
at: 3s
say: the resolver has not answered
restart: true
---
kind: Moment
at: 5s
say: it has
answer: |
  apiVersion: tekton.dev/v1
  kind: Task
  metadata: {name: build, labels: {team: a}}
  spec: {steps: [{image: x, script: hello}]}
---
kind: Moment
at: 6s
say: the task is written down, and nobody asks again
restart: true
