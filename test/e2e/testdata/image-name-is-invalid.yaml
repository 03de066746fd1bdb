# expect: Succeeded=False reason=TaskRunImagePullFailed
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: image-name-is-invalid-}
spec:
  taskSpec:
    steps: [{name: s, image: "What is this?", command: ["true"]}]
