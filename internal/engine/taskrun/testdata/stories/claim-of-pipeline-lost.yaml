# A claim that a PipelineRun has made for its runs is made before them, so that one which
# is gone will not come; a claim of somebody else's may.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: waits
  annotations: {millrace.dev/pipeline-claims: "src-0123456789,cache-0123456789"}
spec:
  workspaces:
  - {name: source, persistentVolumeClaim: {claimName: cache-0123456789}}
  - {name: other, persistentVolumeClaim: {claimName: theirs}}
  taskSpec:
    workspaces: [{name: source}, {name: other}]
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 10s
say: somebody else's claim is not there yet
claimsGone: true
pod:
  phase: Pending
  conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: '0/1 nodes are available: persistentvolumeclaim "theirs" not found.'}]
---
kind: Moment
at: 20s
say: the pipeline's claim is gone
claimsGone: true
pod:
  phase: Pending
  conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: '0/1 nodes are available: persistentvolumeclaim "cache-0123456789" not found.'}]
