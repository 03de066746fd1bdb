# One task records the image that it built, and a later task reads that record. Needs enable-artifacts: "true".
# page: test/e2e/walkthroughs/flags/artifacts.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  generateName: artifacts-
spec:
  pipelineSpec:
    tasks:
    - name: build
      taskSpec:
        steps:
        - name: record
          image: busybox
          script: |
            cat > $(step.artifacts.path) <<EOF
            {
              "outputs": [{
                "name": "image",
                "subject": true,
                "values": [{"uri": "registry.example.com/app", "digest": {"sha256": "df85b9e3"}}]
              }]
            }
            EOF
    - name: deploy
      runAfter: [build]
      taskSpec:
        steps:
        - name: show
          image: busybox
          env:
          - name: IMAGE
            value: $(tasks.build.outputs.image)
          script: echo "$IMAGE"
