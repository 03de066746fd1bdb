# A result is a directory in a step with onError: continue. The next step runs and replaces it.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results:
    - name: r
    steps:
    - name: a
      image: busybox
      script: |
        mkdir -p $(results.r.path)
      onError: continue
    - name: b
      image: busybox
      script: |
        rmdir $(results.r.path); printf ok > $(results.r.path); echo b
