# expect: Succeeded=False reason=StepFailed message="\"step-breaks\" exited with code 3"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: a-step-fails-}
spec:
  taskSpec:
    steps:
    - {name: works, image: busybox, command: ["true"]}
    - {name: breaks, image: busybox, script: "exit 3"}
    - {name: never, image: busybox, script: "echo this must not run; exit 4"}
