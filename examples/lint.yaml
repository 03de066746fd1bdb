# If you misspell the param on the last line, a cluster accepts the file and the run fails.
# `millrace lint examples/lint.yaml` reports the mistake without a cluster.
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: announce
spec:
  params:
  - name: version
  steps:
  - name: print
    image: docker.io/library/busybox
    command: [echo, $(params.version)]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  generateName: announce-
spec:
  taskRef: {name: announce}
  params:
  - {name: version, value: "1.2"}
