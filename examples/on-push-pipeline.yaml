# The Pipeline that on-push-triggers.yaml starts. Its step stands for your own build.
# page: docs/guides/pull-requests.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: ci
spec:
  params:
  - name: url
  - name: revision
  tasks:
  - name: test
    taskSpec:
      steps:
      - name: test
        image: busybox
        env:
        - name: URL
          value: $(params.url)
        - name: REVISION
          value: $(params.revision)
        script: |
          echo "Testing $REVISION of $URL"
          sleep 10
