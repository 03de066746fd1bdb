# scripts read .status.results[0]; Tekton lists a TaskRun's results by name
# Right: status.results is [commit, url]
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results:
    - name: url
    - name: commit
    steps:
    - name: s
      image: busybox:1
      script: printf u > $(results.url.path); printf c > $(results.commit.path)
