# The PVC of a TaskRun exceeds a quota.
apiVersion: v1
kind: ResourceQuota
metadata: {name: q}
spec: {hard: {persistentvolumeclaims: "0"}}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces:
  - {name: v, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
