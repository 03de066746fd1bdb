# The scheduler says that a claim has no volume yet, and says nothing else when the claim
# goes: it waits for the volume. The claims are looked for while that lasts.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: waits}
spec:
  workspaces:
  - name: source
    volumeClaimTemplate:
      metadata: {name: src}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  taskSpec:
    workspaces: [{name: source}]
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 1s
say: there is no volume yet
pod:
  phase: Pending
  conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: '0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims.'}]
---
kind: Moment
at: 8s
say: nor for longer than is usual
---
kind: Moment
at: 23s
say: and now there is no claim
claimsGone: true
