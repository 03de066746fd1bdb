# pods say managed-by=tekton-pipelines even if the Pipeline came from Helm
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: p
  labels:
    app.kubernetes.io/managed-by: Helm
spec:
  tasks:
  - name: t
    taskSpec:
      steps:
      - image: busybox
        env:
        - name: A
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['app.kubernetes.io/managed-by']
        script: echo $A; test $A = tekton-pipelines
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineRef:
    name: p
