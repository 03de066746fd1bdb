# through a client without strict validation (Triggers, client libraries): deploy must wait for the failing test
# Right: runafter is read as runAfter: deploy is skipped
# lax: kubectl create --validate=false
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineSpec:
    tasks:
    - name: test
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          script: exit 1
    - name: deploy
      runafter:
      - test
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          script: echo deployed
