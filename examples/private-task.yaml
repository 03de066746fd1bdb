# Fetches the Task of shared-task.yaml from a private git repository, with the token or SSH key in a Secret.
# page: docs/guides/credentials.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: private-task
spec:
  params:
  - name: url
  - name: secret
  - name: key
  tasks:
  - name: greet
    taskRef:
      resolver: git
      params:
      - {name: url, value: $(params.url)}
      - {name: revision, value: main}
      - {name: pathInRepo, value: tasks/shared-task.yaml}
      - {name: gitToken, value: $(params.secret)}
      - {name: gitTokenKey, value: $(params.key)}
