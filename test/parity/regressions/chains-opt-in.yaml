# Right (as Tekton): a Task's request for a transparency-log entry reaches its run; Succeeded=True.
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: wants-log
  annotations: {chains.tekton.dev/transparency-upload: "true", example.com/control: kept}
spec:
  steps:
  - name: look
    image: busybox
    env: [{name: UP, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['chains.tekton.dev/transparency-upload']"}}}]
    script: test "$UP" = true
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: wants-log}
spec: {taskRef: {name: wants-log}}
