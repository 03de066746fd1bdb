# enable-termination-message-compression: a message that would be too large comes
# compressed.
kind: Config
compressMessages: true
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: packed}
spec:
  taskSpec:
    results: [{name: r}]
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 5s
say: the step has left 4400 bytes
pod:
  phase: Succeeded
  containerStatuses:
  - name: step-a
    state: {terminated: {exitCode: 0, reason: Completed, startedAt: "2000-01-01T00:00:01Z", finishedAt: "2000-01-01T00:00:02Z", message: "tknz:7dgxCoNAEEDRqyxTmzCrUaOdZ9AqiYWQrZQgsglI8O66jZgbpPgwxZsp5gD//pXezVIamSQy8umGtwub2ji5pFl+LR4vjDHGGGOMMcYYY4z/zSFm+XkMLcsukdkrV+27ybtn5X9qV6yqJ7XbNKplGHveTrfDl2RpVw=="}}
