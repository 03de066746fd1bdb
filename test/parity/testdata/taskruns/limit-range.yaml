# What a LimitRange has containers request by default the steps request together, but
# none less than it allows. A step's own requests are kept.
apiVersion: v1
kind: LimitRange
metadata: {name: lr}
spec:
  limits:
  - type: Container
    defaultRequest: {cpu: "1", memory: 300Mi, ephemeral-storage: 3Gi}
    min: {memory: 128Mi}
    maxLimitRequestRatio: {ephemeral-storage: "2"}
  - {type: Pod, max: {cpu: "8"}}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: limited}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox:1, script: x}
    - {name: b, image: busybox:1, script: x, computeResources: {requests: {cpu: "2"}}}
    - {name: c, image: busybox:1, script: x, computeResources: {limits: {memory: 1Gi}}}
