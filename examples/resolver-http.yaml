# Runs a Task from a URL.
# page: test/e2e/walkthroughs/servers/resolvers.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: from-url
spec:
  params:
  - name: url
  tasks:
  - name: greet
    taskRef:
      resolver: http
      params:
      - name: url
        value: $(params.url)
