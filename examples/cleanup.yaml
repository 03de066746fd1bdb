# A namespace's cleanup policy: keep finished runs for a week, but only the last three
# successful smoke tests. It needs enforcedConfigLevel: namespace, which ignores the
# annotations of runs; see docs/operate/cleanup.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: tekton-pruner-namespace-spec
  labels:
    app.kubernetes.io/part-of: tekton-pruner
    pruner.tekton.dev/config-type: namespace
data:
  ns-config: |
    ttlSecondsAfterFinished: 604800
    taskRuns:
    - selector:
      - matchLabels: {purpose: smoke-test}
      successfulHistoryLimit: 3
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  generateName: smoke-test-
  labels: {purpose: smoke-test}
spec:
  taskSpec:
    steps:
    - name: check
      image: docker.io/library/busybox
      script: echo ok
