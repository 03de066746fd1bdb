# The main line: an embedded task of one step with a script, from creation to
# Succeeded. One pod and three writes of the status.
apiVersion: v1
kind: ServiceAccount
metadata: {name: builder}
---
kind: TaskRun
apiVersion: tekton.dev/v1
metadata:
  generateName: hello-
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: "{}"
    tekton.dev/v1Kept: "{}"
    team: blue
  labels:
    app: x
spec:
  serviceAccountName: builder
  taskSpec:
    results:
    - name: greeting
    steps:
    - name: greet
      image: busybox
      script: |
        printf 'hello $USER %s' "$(context.taskRun.name)" | tee $(results.greeting.path)
---
kind: Moment
at: 1s
say: the pod is on a node; that is not worth a write
pod:
  phase: Pending
  conditions:
  - {type: PodScheduled, status: "True"}
  - {type: Initialized, status: "False", message: containers with incomplete status}
  containerStatuses:
  - name: step-greet
    state: {waiting: {reason: ContainerCreating}}
---
kind: Moment
at: 2s
say: the step runs
pod:
  phase: Running
  containerStatuses:
  - name: step-greet
    imageID: docker.io/library/busybox@sha256:aa
    state: {running: {startedAt: "2000-01-01T00:00:02Z"}}
---
kind: Moment
at: 2500ms
say: nothing has changed
pod:
  phase: Running
  containerStatuses:
  - name: step-greet
    imageID: docker.io/library/busybox@sha256:aa
    state: {running: {startedAt: "2000-01-01T00:00:02Z"}}
---
kind: Moment
at: 5s
say: the step has ended, and has left a result with its last newline and one that the task does not declare
pod:
  phase: Running
  containerStatuses:
  - name: step-greet
    imageID: docker.io/library/busybox@sha256:aa
    state:
      terminated:
        exitCode: 0
        reason: Completed
        startedAt: "2000-01-01T00:00:02Z"
        finishedAt: "2000-01-01T00:00:05Z"
        message: '[{"key":"greeting","value":"hello\n","type":1},{"key":"other","value":"x","type":1},{"key":"StartedAt","value":"2000-01-01T00:00:03.250Z","type":3}]'
---
kind: Moment
at: 6s
say: the pod has ended too; a run that is done is not written again
pod:
  phase: Succeeded
  containerStatuses:
  - name: step-greet
    state:
      terminated: {exitCode: 0, reason: Completed}
---
kind: Moment
at: 1h
say: the pod is deleted long after; that is not a reason to run anything again
gone: true
