# Runs a step in a private image, which the node pulls with the imagePullSecrets of the run's ServiceAccount.
# page: docs/guides/credentials.md
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: private-image
spec:
  params:
  - name: image
  steps:
  - name: hello
    image: $(params.image)
    script: echo "Pulled the image"
