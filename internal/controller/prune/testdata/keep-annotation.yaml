apiVersion: v1
kind: ConfigMap
metadata: {name: tekton-pruner-default-spec, namespace: tekton-pipelines}
data:
  global-config: |
    enforcedConfigLevel: namespace
    ttlSecondsAfterFinished: 1
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: keep, annotations: {pruner.tekton.dev/ttlSecondsAfterFinished: "-1"}}
spec: {taskRef: {name: missing}}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: keep-typo, annotations: {pruner.tekton.dev/ttlSecondsAfterFinish: "-1"}}
spec: {taskRef: {name: missing}}
