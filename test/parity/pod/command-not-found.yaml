# A missing command fails the run in spite of onError: continue.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      command: [absent]
      onError: continue
    - name: b
      image: busybox
      script: |
        echo never
