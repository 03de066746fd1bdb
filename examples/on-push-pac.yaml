# A PipelineRun for Pipelines-as-Code, which reads it from the .tekton directory of a repository on each push.
# page: docs/guides/on-push.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: push
  annotations:
    pipelinesascode.tekton.dev/on-event: "[push]"
    pipelinesascode.tekton.dev/on-target-branch: "[main]"
spec:
  pipelineRef:
    name: ci
  params:
  - name: url
    value: "{{ repo_url }}"
  - name: revision
    value: "{{ revision }}"
