# A taskRunSpecs timeout overrides that of the pipeline task.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  taskRunSpecs: [{pipelineTaskName: a, timeout: 5s}]
  pipelineSpec:
    tasks:
    - name: a
      timeout: 10m
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'sleep 300'}
    finally:
    - name: report
      params: [{name: s, value: "$(tasks.a.status) $(tasks.a.reason) $(tasks.status)"}]
      taskSpec:
        params: [{name: s}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.s)"'}
