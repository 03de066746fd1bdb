# A v1beta1 PipelineRun has a field that only v1 has.
apiVersion: tekton.dev/v1beta1
kind: PipelineRun
metadata: {name: r}
spec:
  taskRunTemplate: {serviceAccountName: default}
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
