# Resources of the whole task: the steps request them together, and each may use all.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: sharing}
spec:
  computeResources: {requests: {cpu: "1", memory: 100Mi}, limits: {cpu: "2"}}
  taskSpec:
    steps:
    - {name: a, image: busybox:1, script: x, computeResources: {requests: {cpu: "8"}}}
    - {name: b, image: busybox:1, script: x}
    - {name: c, image: busybox:1, script: x}
