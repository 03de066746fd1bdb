# A step that reserves ten times the memory that it needs.
# page: test/e2e/walkthroughs/resources.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  generateName: sized-
spec:
  pipelineSpec:
    tasks:
    - name: build
      taskSpec:
        steps:
        - name: link
          image: busybox
          computeResources:
            requests: {cpu: 100m, memory: 1Gi}
            limits: {memory: 2Gi}
          script: dd if=/dev/zero of=/dev/null bs=100M count=1 status=none; sleep 2; echo linked
