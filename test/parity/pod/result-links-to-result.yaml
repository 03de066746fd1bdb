# A result may link to another result.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results: [{name: r}, {name: s}]
    steps:
    - name: a
      image: busybox
      script: |
        printf x > $(results.r.path)
        ln -s r $(results.s.path)
