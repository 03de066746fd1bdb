# The cluster resolver finds no Task for a pipeline task.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskRef:
        resolver: cluster
        params:
        - {name: kind, value: "task"}
        - {name: name, value: "t"}
        - {name: namespace, value: "$(context.pipelineRun.namespace)"}
