# Clones a repository with the Task git-clone from Artifact Hub.
# page: test/e2e/walkthroughs/servers/resolvers.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: from-hub
spec:
  params:
  - name: hub
  - name: repository
  workspaces:
  - name: source
  tasks:
  - name: clone
    taskRef:
      resolver: hub
      params:
      - name: url
        value: $(params.hub)
      - name: catalog
        value: tekton-catalog-tasks
      - name: kind
        value: task
      - name: name
        value: git-clone
      - name: version
        value: "0.10"
    params:
    - name: url
      value: $(params.repository)
    workspaces:
    - name: output
      workspace: source
