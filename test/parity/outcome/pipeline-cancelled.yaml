# A PipelineRun is created with the status Cancelled.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  status: Cancelled
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
    finally:
    - name: report
      params: [{name: s, value: "$(tasks.a.status) $(tasks.a.reason) $(tasks.status)"}]
      taskSpec:
        params: [{name: s}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.s)"'}
