apiVersion: v1
kind: ConfigMap
metadata: {name: tekton-pruner-default-spec, namespace: tekton-pipelines}
data:
  global-config: |
    ttlSecondsAfterFinished: 600
    ---
    namespaces: {p1: {}}
