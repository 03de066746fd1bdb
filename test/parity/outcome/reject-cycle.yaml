# Two pipeline tasks wait for each other.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      runAfter: [b]
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
    - name: b
      runAfter: [a]
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
