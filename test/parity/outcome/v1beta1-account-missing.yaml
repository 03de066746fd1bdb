# A v1beta1 PipelineRun names a ServiceAccount that does not exist.
apiVersion: tekton.dev/v1beta1
kind: PipelineRun
metadata: {name: r}
spec:
  taskRunSpecs: [{pipelineTaskName: a, taskServiceAccountName: absent}]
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
