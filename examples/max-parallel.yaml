# Three test suites that share a database run one at a time.
# page: test/e2e/walkthroughs/max-parallel.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: suites
  annotations:
    millrace.dev/matrix-max-parallel: test=1
spec:
  tasks:
  - name: test
    matrix:
      params:
      - name: suite
        value: [api, billing, search]
    taskSpec:
      params:
      - name: suite
      steps:
      - name: test
        image: busybox
        env:
        - name: SUITE
          value: $(params.suite)
        script: |
          sleep 2
          echo "$SUITE passed"
