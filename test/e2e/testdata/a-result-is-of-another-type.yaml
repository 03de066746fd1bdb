# expect: Succeeded=False reason=TaskRunValidationFailed message="\"list\": task result is expected to be \"array\" type"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: a-result-is-of-another-type-}
spec:
  taskSpec:
    results: [{name: list, type: array}]
    steps: [{name: s, image: busybox, script: "echo no list > $(results.list.path)"}]
