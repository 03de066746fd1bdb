# An object param of a PipelineRun lacks a declared key.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: p, value: {a: x}}]
  pipelineSpec:
    params: [{name: p, properties: {a: {}, b: {}}}]
    tasks:
    - name: a
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
