# What is wrong with a volume the kubelet tells in events alone. A pod that has not
# started after some seconds and says nothing has them read.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: unmounted}
spec:
  workspaces: [{name: w, configMap: {name: nowhere}}]
  taskSpec:
    workspaces: [{name: w}]
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 3s
say: the kubelet cannot mount a volume; it is too early to tell
warning: 'FailedMount: MountVolume.SetUp failed for volume "ws-x" : configmap "nowhere" not found'
pod:
  phase: Pending
  conditions: [{type: PodScheduled, status: "True"}, {type: PodReadyToStartContainers, status: "False"}]
  containerStatuses: [{name: step-a, state: {waiting: {reason: ContainerCreating}}}]
---
kind: Moment
at: 8s
say: it still cannot
---
kind: Moment
at: 23s
say: it still cannot, which is no news
