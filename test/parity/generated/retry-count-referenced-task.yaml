# A referenced Task prints its retry count in the second attempt.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec:
  steps: [{name: s, image: busybox, script: "echo $(context.task.retry-count); hostname | grep -q retry"}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec: {retries: 1, taskRef: {name: t}}
