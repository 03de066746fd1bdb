# The pod of test starts while build runs. build waits until you create the file /tmp/done in its pod.
# page: test/e2e/walkthroughs/prestart.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: early
  annotations:
    millrace.dev/prestart: "true"
spec:
  pipelineSpec:
    tasks:
    - name: build
      taskSpec:
        steps:
        - name: build
          image: busybox
          script: |
            until [ -e /tmp/done ]; do sleep 1; done
            sleep 1
            echo "built"
    - name: test
      runAfter: [build]
      taskSpec:
        steps:
        - name: test
          image: busybox
          script: echo "tested"
