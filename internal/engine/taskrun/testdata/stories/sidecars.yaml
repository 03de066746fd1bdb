# The pod is marked ready when its sidecars are, and is stopped after the last
# step. One has a script, one sees a
# workspace that the step does not see.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: accompanied}
spec:
  params: [{name: port, value: "5432"}]
  workspaces:
  - {name: shared, emptyDir: {}}
  - {name: private, secret: {secretName: s}}
  taskSpec:
    workspaces: [{name: shared}, {name: private}]
    sidecars:
    - name: database
      image: postgres:1
      command: [postgres]
      args: [-p, $(params.port)]
      env: [{name: DATA, value: $(workspaces.private.path)}]
      workspaces: [{name: private, mountPath: /private}]
      readinessProbe: {tcpSocket: {port: 5432}, successThreshold: 2}
    - image: busybox:1
      script: |
        echo ready > $(workspaces.shared.path)/ready
    steps:
    - name: ask
      image: busybox:1
      script: cat $(workspaces.shared.path)/ready
---
kind: Moment
at: 3s
say: the sidecars run, the step does not yet
pod:
  phase: Pending
  containerStatuses:
  - {name: sidecar-database, started: true, imageID: postgres@sha256:1, state: {running: {startedAt: "2000-01-01T00:00:01Z"}}}
  - {name: sidecar-unnamed-1, started: true, imageID: busybox@sha256:1, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
  - {name: step-ask, state: {waiting: {reason: PodInitializing}}}
---
kind: Moment
at: 4s
say: the sidecars are ready
pod:
  phase: Running
  containerStatuses:
  - {name: sidecar-database, ready: true, imageID: postgres@sha256:1, state: {running: {startedAt: "2000-01-01T00:00:01Z"}}}
  - {name: sidecar-unnamed-1, ready: true, imageID: busybox@sha256:1, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
  - {name: step-ask, state: {running: {startedAt: "2000-01-01T00:00:03Z"}}}
---
kind: Moment
at: 6s
say: the step has ended, and one sidecar still runs
pod:
  phase: Running
  containerStatuses:
  - {name: sidecar-database, ready: true, imageID: postgres@sha256:1, state: {running: {startedAt: "2000-01-01T00:00:01Z"}}}
  - {name: sidecar-unnamed-1, imageID: busybox@sha256:1, state: {terminated: {exitCode: 143, reason: Error, startedAt: "2000-01-01T00:00:02Z", finishedAt: "2000-01-01T00:00:05Z"}}}
  - name: step-ask
    state: {terminated: {exitCode: 0, reason: Completed, startedAt: "2000-01-01T00:00:03Z", finishedAt: "2000-01-01T00:00:05Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:03.000Z","type":3}]'}}
---
kind: Moment
at: 7s
say: the pod has ended, and the final state of the sidecar is recorded
pod:
  phase: Failed
  containerStatuses:
  - {name: sidecar-database, imageID: postgres@sha256:1, state: {terminated: {exitCode: 137, reason: Error}}}
  - name: step-ask
    state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:03.000Z","type":3}]'}}
