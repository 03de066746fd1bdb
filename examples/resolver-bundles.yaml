# Runs a Task from a bundle in a private registry.
# page: test/e2e/walkthroughs/servers/resolvers.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: from-bundle
spec:
  params:
  - name: bundle
  tasks:
  - name: greet
    taskRef:
      resolver: bundles
      params:
      - name: bundle
        value: $(params.bundle)
      - name: kind
        value: task
      - name: name
        value: greet
      - name: secret
        value: bundle-login
