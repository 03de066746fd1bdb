# A team's own default timeout, feature flag and default annotation, and a run that gets them. Needs per-namespace-configuration: "true".
# page: docs/operate/configuration.md
apiVersion: v1
kind: ConfigMap
metadata:
  name: tekton-config-defaults
  labels:
    app.kubernetes.io/part-of: tekton-pipelines
    tekton.dev/pipeline-config: "true"
data:
  default-timeout-minutes: "20"
  keep-failed-log: "true"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: tekton-feature-flags
  labels:
    app.kubernetes.io/part-of: tekton-pipelines
    tekton.dev/pipeline-config: "true"
data:
  keep-pod-on-cancel: "true"
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: team
spec:
  taskSpec:
    steps:
    - name: greet
      image: busybox
      script: echo hello
