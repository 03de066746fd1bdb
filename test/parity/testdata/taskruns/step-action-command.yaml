# A StepAction without a script, and steps that take from the stepTemplate what it
# does not say.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: print}
spec: {image: busybox:1, command: [env]}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: by-command}
spec:
  taskSpec:
    stepTemplate: {env: [{name: A, value: b}]}
    steps: [{ref: {name: print}}]
