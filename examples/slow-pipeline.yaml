# A pipeline to speed up: test waits for lint, although it needs only fetch.
# page: test/e2e/walkthroughs/slow-pipeline.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: slow
spec:
  tasks:
  - name: fetch
    taskSpec:
      steps:
      - name: fetch
        image: busybox
        script: sleep 1; echo "fetched"
  - name: lint
    runAfter: [fetch]
    taskSpec:
      steps:
      - name: lint
        image: busybox
        script: sleep 3; echo "linted"
  - name: test
    runAfter: [lint]
    taskSpec:
      steps:
      - name: test
        image: busybox
        script: sleep 4; echo "tested"
