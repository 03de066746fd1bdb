# A pod that is made again uses the claim that is there. A server refuses to make it again
# before it looks whether it is there: the claim itself is what uses the quota up. Another
# attempt only looks for it.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: tries}
spec:
  retries: 1
  workspaces:
  - name: source
    volumeClaimTemplate:
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  taskSpec:
    workspaces: [{name: source}]
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 1s
say: the pod is deleted before it has begun, and the quota is used up
gone: true
refuseClaims: {code: 403, reason: Forbidden, message: 'persistentvolumeclaims "pvc-x" is forbidden: exceeded quota: q, requested: persistentvolumeclaims=1, used: persistentvolumeclaims=1, limited: persistentvolumeclaims=1'}
---
kind: Moment
at: 9s
say: the first attempt has failed
pod:
  phase: Failed
  containerStatuses:
  - name: step-a
    state: {terminated: {exitCode: 1, reason: Error, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
---
kind: Moment
at: 10s
say: the second one begins
