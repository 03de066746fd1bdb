# Clones a private git repository with the token or SSH key that the run's ServiceAccount lists.
# page: docs/guides/credentials.md
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: private-clone
spec:
  params:
  - name: url
  steps:
  - name: clone
    image: docker.io/alpine/git
    env:
    - name: URL
      value: $(params.url)
    script: |
      git clone --quiet "$URL" /tmp/source
      echo "Cloned the repository"
