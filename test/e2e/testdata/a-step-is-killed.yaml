# expect: Succeeded=False reason=StepFailed message="255"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: a-step-is-killed-}
spec:
  taskSpec:
    steps: [{name: s, image: busybox, script: "kill -9 $$"}]
