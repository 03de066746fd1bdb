# A Task by name: its labels and annotations come to the run, where the run has
# none of the name. What is run is what the Task was when the run began, whatever
# becomes of the Task, of the controller or of the pod.
kind: Task
metadata:
  name: build
  labels: {team: red, app: builder}
  annotations: {docs: "https://example.com", kubectl.kubernetes.io/last-applied-configuration: "{}", tekton.dev/v1beta1Kept: "{}", chains.tekton.dev/signed: "true"}
spec:
  params:
  - {name: what, default: everything}
  steps:
  - name: make
    image: golang
    command: [make]
    args: [$(params.what)]
---
kind: TaskRun
metadata:
  name: build-1
  labels: {app: mine}
spec:
  taskRef: {name: build}
---
kind: Moment
at: 1s
say: the Task is deleted and the controller starts anew; nothing of that matters
taskGone: true
---
kind: Moment
at: 2s
say: the controller starts anew
restart: true
---
kind: Moment
at: 3s
say: the pod is gone before its step has begun; it is made again, as it was
gone: true
