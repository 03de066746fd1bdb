# A step refers to a StepAction of the API version v1.
apiVersion: tekton.dev/v1
kind: StepAction
metadata: {name: greet}
spec:
  params: [{name: who, type: string}]
  image: busybox
  env: [{name: WHO, value: $(params.who)}]
  script: echo "hello $WHO"
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: greet}
spec:
  podTemplate: {securityContext: {runAsUser: 65532}}
  taskSpec:
    steps:
    - {name: greet, ref: {name: greet}, params: [{name: who, value: team}]}
