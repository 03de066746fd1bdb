# The first attempt exits with the code in a param. Only code 75 and evictions are retried.
# page: docs/use/retries.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: fetch
  annotations:
    millrace.dev/retry-on: PodEvicted, 75
    millrace.dev/retry-backoff: 2s
spec:
  params:
  - name: code
    default: "75"
  tasks:
  - name: download
    retries: 3
    params:
    - name: code
      value: $(params.code)
    taskSpec:
      params:
      - name: code
      steps:
      - name: download
        image: busybox
        env:
        - name: CODE
          value: $(params.code)
        script: |
          if [ "$(context.task.retry-count)" = 0 ]; then
            echo "download failed"
            exit "$CODE"
          fi
          echo "downloaded"
