# One PVC is bound to two workspaces, and only the second binding has readOnly. Tekton ignores that setting.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces:
  - {name: src, subPath: src, persistentVolumeClaim: {claimName: data}}
  - {name: cache, subPath: cache, persistentVolumeClaim: {claimName: data, readOnly: true}}
  taskSpec:
    workspaces: [{name: src}, {name: cache}]
    steps: [{name: s, image: busybox, script: touch /workspace/src/a /workspace/cache/lock}]
