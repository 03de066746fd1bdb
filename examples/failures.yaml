# A failed task keeps its log, and a finally task reads why it failed.
# page: test/e2e/walkthroughs/failures.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: release
  annotations:
    millrace.dev/keep-failed-log: "true"
spec:
  pipelineSpec:
    tasks:
    - name: test
      taskSpec:
        steps:
        - name: unit
          image: busybox
          script: |
            echo 'FAIL login: got 403, want 200'
            exit 1
    finally:
    - name: notify
      taskSpec:
        steps:
        - name: send
          image: busybox
          env:
          - name: FAILURES
            valueFrom:
              fieldRef:
                fieldPath: metadata.annotations['millrace.dev/failures']
          script: |
            printf '%s\n' "${FAILURES:-Nothing failed}"
