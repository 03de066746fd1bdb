# A run that is retried if it loses its pod. The first attempt takes ten minutes, so that you can interrupt it.
# page: test/e2e/walkthroughs/spot-nodes.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: spot
  annotations:
    millrace.dev/retry-on: PodEvicted
spec:
  timeouts:
    pipeline: 2h
  pipelineSpec:
    tasks:
    - name: build
      retries: 2
      taskSpec:
        steps:
        - name: build
          image: busybox
          script: |
            echo "building"
            if [ "$(context.task.retry-count)" = 0 ]; then sleep 600; fi
            echo "built"
