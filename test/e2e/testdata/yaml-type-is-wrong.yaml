# expect: refused message="steps"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: yaml-type-is-wrong-}
spec:
  taskSpec:
    steps: build everything
