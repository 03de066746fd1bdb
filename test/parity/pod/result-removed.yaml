# A result stays reported after a later step removes its file.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - name: a
      image: busybox
      script: |
        printf 1 > $(results.r.path)
    - name: b
      image: busybox
      script: |
        rm $(results.r.path)
