# Unknown variables stay as text where Tekton does not validate them.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  taskSpec:
    stepTemplate:
      env:
      - {name: A, value: $(results.other.path)}
    steps:
    - image: busybox
      command: [sh, -c, echo "$A" "$@", sh]
      args: [$(results.none.path), $(workspaces.none.path), $(inputs.params.none), $(context.pipelineRun.name)]
