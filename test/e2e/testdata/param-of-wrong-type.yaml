# expect: Succeeded=False reason=TaskRunValidationFailed message="colours"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: param-of-wrong-type-}
spec:
  params: [{name: colours, value: red}]
  taskSpec:
    params: [{name: colours, type: array}]
    steps: [{name: s, image: busybox, command: [echo], args: ["$(params.colours[*])"]}]
