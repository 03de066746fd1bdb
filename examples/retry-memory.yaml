# A step that needs 200 MiB starts with 64 MiB. Each retry doubles its memory, so the third attempt succeeds.
# page: docs/use/retries.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: hungry
  annotations:
    millrace.dev/retry-memory: max=1Gi
spec:
  pipelineSpec:
    tasks:
    - name: build
      retries: 3
      taskSpec:
        steps:
        - name: link
          image: busybox
          computeResources:
            requests:
              memory: 32Mi
            limits:
              memory: 64Mi
          script: |
            dd if=/dev/zero of=/dev/null bs=200M count=1 2>/dev/null # fills a buffer of 200 MiB
            echo "linked"
