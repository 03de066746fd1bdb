# A pod whose claim is gone never gets a node. Nothing was in the claim yet, so another
# attempt gets one of its own; the last one tells why it ended.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: waits}
spec:
  retries: 1
  workspaces:
  - name: source
    volumeClaimTemplate:
      metadata: {name: $(params.what)}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  params: [{name: what, value: src}]
  taskSpec:
    params: [{name: what}]
    workspaces: [{name: source}]
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 1s
say: the scheduler has not been told of the claim yet
pod:
  phase: Pending
  conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: '0/1 nodes are available: persistentvolumeclaim "src-a535a799a5" not found.'}]
---
kind: Moment
at: 16s
say: it says the same, and now it is so
claimsGone: true
---
kind: Moment
at: 17s
say: another attempt has a claim made
---
kind: Moment
at: 18s
say: which is gone, too
claimsGone: true
pod:
  phase: Pending
  conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: '0/1 nodes are available: persistentvolumeclaim "src-a535a799a5" is being deleted.'}]
