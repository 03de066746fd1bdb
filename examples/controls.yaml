# Runs three test suites, two at a time. A suite that is evicted or exits with 75 is retried after
# a backoff. Any other failure cancels the remaining suites.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  generateName: controls-
  annotations:
    millrace.dev/fail-fast: "true"
    millrace.dev/matrix-max-parallel: test=2
    millrace.dev/retry-on: PodEvicted, 75
    millrace.dev/retry-backoff: 2s
spec:
  pipelineSpec:
    tasks:
    - name: test
      retries: 2
      matrix:
        params:
        - {name: suite, value: [unit, integration, browser]}
      taskSpec:
        params:
        - name: suite
        steps:
        - name: test
          image: busybox
          env:
          - {name: SUITE, value: $(params.suite)}
          script: |
            if [ "$SUITE $(context.task.retry-count)" = "integration 0" ]; then
              echo "the database is not ready"
              exit 75
            fi
            echo "$SUITE passed"
