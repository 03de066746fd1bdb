# expect: Succeeded=False reason=TaskRunValidationFailed message="colour"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: param-missing-}
spec:
  taskSpec:
    params: [{name: colour}]
    steps: [{name: s, image: busybox, script: "echo $(params.colour)"}]
