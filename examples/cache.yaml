# A task keeps a build tool's files between runs.
# page: docs/use/caches.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  generateName: cached-
  annotations:
    millrace.dev/cache-repository: registry.example.com/ci/caches
    millrace.dev/cache: ccache
spec:
  pipelineSpec:
    tasks:
    - name: build
      taskSpec:
        steps:
        - name: build
          image: busybox
          script: |
            cd "${CCACHE_DIR:-/tmp}"
            if [ -e library ]; then echo "Found the library"; exit; fi
            echo "Compiling the library"
            seq 1000 > library
