# A PipelineRun without finally is created stopped.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  status: StoppedRunFinally
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
