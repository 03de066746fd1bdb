# Runs a Task from a git repository. A private repository needs a Secret with a token or an SSH key.
# page: docs/use/resolvers.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: from-git
spec:
  params:
  - name: url
  - name: secret
    default: ""
  tasks:
  - name: greet
    taskRef:
      resolver: git
      params:
      - name: url
        value: $(params.url)
      - name: revision
        value: main
      - name: pathInRepo
        value: tasks/shared-task.yaml
      - name: gitToken
        value: $(params.secret)
