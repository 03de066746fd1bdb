# evict the pods (kubectl drain, or the eviction API) while the step runs
# Right: each has one entry in retriesStatus (PodDeleted) and succeeds on a second pod
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: graceful
spec:
  retries: 1
  taskSpec:
    steps:
    - image: busybox
      script: |
        test $(context.task.retry-count) = 1 && exit
        trap "exit 0" TERM
        echo started; sleep 600 & wait
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: continues
spec:
  retries: 1
  taskSpec:
    steps:
    - image: busybox
      onError: continue
      script: |
        test $(context.task.retry-count) = 1 && exit
        echo started; sleep 600
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: plain
spec:
  retries: 1
  taskSpec:
    steps:
    - image: busybox
      script: |
        test $(context.task.retry-count) = 1 && exit
        echo started; sleep 600
