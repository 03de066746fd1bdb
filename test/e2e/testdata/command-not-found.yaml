# expect: Succeeded=False reason=StepFailed
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: command-not-found-}
spec:
  taskSpec:
    steps: [{name: s, image: busybox, command: [no-such-command]}]
