# A when expression uses CEL without the feature flag.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      when: [{cel: "true"}]
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
