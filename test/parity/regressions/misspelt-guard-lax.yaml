# an embedded spec has a misspelt guard and comes through a client without strict validation: Tekton refuses it
# Right: both runs are rejected
# lax: kubectl create --validate=false
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineSpec:
    tasks:
    - name: deploy
      conditions:
      - conditionRef: is-main
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          script: echo deployed
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: q
spec:
  pipelineSpec:
    tasks:
    - name: deploy
      taskSpec:
        when:
        - input: dev
          operator: in
          values:
          - main
        steps:
        - name: s
          image: busybox:1
          script: echo deployed
