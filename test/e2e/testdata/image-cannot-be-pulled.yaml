# expect: Succeeded=False reason=TaskRunImagePullFailed message="no-such-image"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: image-cannot-be-pulled-}
spec:
  taskSpec:
    steps: [{name: s, image: docker.io/library/no-such-image, command: ["true"]}]
