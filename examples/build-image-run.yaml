# Runs the Pipeline of build-image.yaml in a user namespace.
# page: docs/guides/build-image.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  generateName: build-image-
spec:
  pipelineRef:
    name: build-image
  params:
  - {name: url, value: https://git.example.com/team/app.git}
  - {name: image, value: registry.example.com/team/app:v1}
  workspaces:
  - name: source
    volumeClaimTemplate:
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  taskRunTemplate:
    serviceAccountName: ci
    podTemplate:
      hostUsers: false
