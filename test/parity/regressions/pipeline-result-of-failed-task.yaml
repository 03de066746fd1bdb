# a failed task (onError: continue) has left a result that the pipeline publishes
# Right: r succeeds, failing fails; both have status.results count=3
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineSpec:
    results:
    - name: count
      value: $(tasks.a.results.r)
    tasks:
    - name: a
      onError: continue
      taskSpec:
        results:
        - name: r
        steps:
        - image: busybox
          script: |
            printf 3 > $(results.r.path)
            exit 1
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: failing
spec:
  pipelineSpec:
    results:
    - name: count
      value: $(tasks.a.results.r)
    tasks:
    - name: a
      taskSpec:
        results:
        - name: r
        steps:
        - image: busybox
          script: |
            printf 3 > $(results.r.path)
            exit 1
