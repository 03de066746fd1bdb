# lint fails at once, so Millrace cancels the ten-minute test. The finally task still runs.
# page: test/e2e/walkthroughs/fail-fast.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: checks
  annotations:
    millrace.dev/fail-fast: "true"
spec:
  pipelineSpec:
    tasks:
    - name: lint
      taskSpec:
        steps:
        - name: lint
          image: busybox
          script: exit 1
    - name: test
      taskSpec:
        steps:
        - name: test
          image: busybox
          script: sleep 600
    finally:
    - name: report
      taskSpec:
        steps:
        - name: report
          image: busybox
          script: echo "sending the report"
