# A sidecar that ends badly while steps run is started again. It fails nothing; but a
# step that fails may do so for that, and its message says what had happened.
kind: Config
nativeSidecars: true
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: let-down}
spec:
  taskSpec:
    sidecars: [{name: db, image: busybox:1, command: [serve]}]
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 3s
say: the sidecar is started again
pod:
  phase: Running
  initContainerStatuses:
  - {name: sidecar-db, restartCount: 1, started: true, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}, lastState: {terminated: {exitCode: 137, reason: OOMKilled}}}
  containerStatuses: [{name: step-a, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}]
---
kind: Moment
at: 5s
say: the step fails
pod:
  phase: Running
  initContainerStatuses:
  - {name: sidecar-db, restartCount: 1, started: true, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}, lastState: {terminated: {exitCode: 137, reason: OOMKilled}}}
  containerStatuses:
  - name: step-a
    state: {terminated: {exitCode: 7, reason: Error, startedAt: "2000-01-01T00:00:02Z", finishedAt: "2000-01-01T00:00:04Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}
