# The v1beta1 pod template fields reach the pods.
apiVersion: tekton.dev/v1beta1
kind: PipelineRun
metadata: {name: r}
spec:
  serviceAccountName: default
  podTemplate: {env: [{name: FROM, value: run}]}
  taskRunSpecs:
  - {pipelineTaskName: b, taskServiceAccountName: default, taskPodTemplate: {env: [{name: FROM, value: task}]}}
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{name: s, image: busybox, script: 'echo $FROM'}]}}
    - {name: b, taskSpec: {steps: [{name: s, image: busybox, script: 'echo $FROM'}]}}
