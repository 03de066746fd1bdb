# A task keeps a directory between runs.
# page: docs/use/caches.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  generateName: cached-
  annotations:
    millrace.dev/cache-repository: registry.example.com/ci/caches
    millrace.dev/cache: |
      build: downloads=/root/downloads
spec:
  pipelineSpec:
    tasks:
    - name: build
      taskSpec:
        steps:
        - name: build
          image: busybox
          script: |
            mkdir -p /root/downloads
            cd /root/downloads
            if [ -e library ]; then echo "Found the library"; exit; fi
            echo "Downloading the library"
            seq 1000 > library
