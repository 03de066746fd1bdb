# A later step writes the target of a linked result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    results: [{name: r}]
    workspaces: [{name: w, mountPath: /data}]
    steps:
    - name: a
      image: busybox
      script: |
        ln -s ../../data/f $(results.r.path)
    - name: b
      image: busybox
      script: |
        printf late > /data/f
