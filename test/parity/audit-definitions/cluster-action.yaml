# The cluster resolver returns a StepAction.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: a}
spec:
  image: busybox
  script: echo ok
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      params: [{name: from, value: $(context.pipelineRun.namespace)}]
      taskSpec:
        params: [{name: from}]
        steps:
        - name: s
          ref:
            resolver: cluster
            params:
            - {name: kind, value: stepaction}
            - {name: name, value: a}
            - {name: namespace, value: $(params.from)}
