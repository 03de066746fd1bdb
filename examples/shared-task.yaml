# A Task to store in another namespace, a git repository, a bundle or a web server, and fetch with a resolver.
# page: docs/use/resolvers.md
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: greet
spec:
  steps:
  - name: hello
    image: busybox
    script: echo "Hello from a shared Task"
