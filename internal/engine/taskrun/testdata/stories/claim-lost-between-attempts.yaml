# What the first attempt has left in its claim is gone with the claim: another attempt
# would find an empty one, so there is none.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: tries}
spec:
  retries: 2
  workspaces:
  - name: source
    volumeClaimTemplate:
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  taskSpec:
    workspaces: [{name: source}]
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 9s
say: the first attempt has failed, and somebody has deleted its claim
claimsGone: true
pod:
  phase: Failed
  containerStatuses:
  - name: step-a
    state: {terminated: {exitCode: 1, reason: Error, startedAt: "2000-01-01T00:00:01Z", message: '[{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
---
kind: Moment
at: 10s
say: the second one looks for the claim
