# Lists the tags of a private repository with the registry login that the run's ServiceAccount lists.
# page: docs/guides/credentials.md
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: private-registry
spec:
  params:
  - name: repository
  steps:
  - name: tags
    image: gcr.io/go-containerregistry/crane:debug
    command: [crane]
    args: [ls, $(params.repository)]
