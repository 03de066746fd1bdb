# The run waits while its PVC exceeds a quota.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: no-claim}
spec:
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
say: the quota is used up, and pod and claim have to be made again
gone: true
claimsGone: true
refuseClaims: {code: 403, reason: Forbidden, message: 'persistentvolumeclaims "pvc-x" is forbidden: exceeded quota: q, requested: requests.storage=1Gi, used: requests.storage=1Gi, limited: requests.storage=1Gi'}
