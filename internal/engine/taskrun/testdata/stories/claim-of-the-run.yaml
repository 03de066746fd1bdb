# A template becomes a claim that is the run's. It is made after its name has been
# written down, and again, in vain, when the pod is made again.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: claiming}
spec:
  params: [{name: size, value: 1Gi}]
  workspaces:
  - name: source
    subPath: repo
    volumeClaimTemplate:
      metadata: {name: src, labels: {a: b}}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - name: cache
    volumeClaimTemplate:
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  taskSpec:
    workspaces: [{name: source}, {name: cache, optional: true, mountPath: /cache}, {name: not-bound, optional: true}]
    steps: [{name: a, image: busybox:1, args: [$(workspaces.source.claim), $(workspaces.cache.bound), $(workspaces.not-bound.bound), "<$(workspaces.not-bound.path)>"], command: [echo]}]
---
kind: Moment
at: 1s
say: the pod is deleted before it has begun
gone: true
