# A v1beta1 TaskRun uses PipelineResources.
apiVersion: tekton.dev/v1beta1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    resources: {inputs: [{name: src, type: git}]}
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
