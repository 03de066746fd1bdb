# Right: no warning, and Succeeded=True: the pipeline task gives the parameter.
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: false-warning}
spec:
  tasks:
  - name: t
    params: [{name: map, value: extra}]
    taskSpec:
      volumes: [{name: extra, configMap: {name: $(params.map), optional: true}}]
      steps: [{name: work, image: busybox, script: "true", volumeMounts: [{name: extra, mountPath: /extra}]}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: false-warning}
spec: {pipelineRef: {name: false-warning}}
