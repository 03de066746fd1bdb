# Resources of single steps and sidecars, over what the task says.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: resourceful}
spec:
  stepSpecs:
  - {name: a, computeResources: {requests: {cpu: 500m}, limits: {memory: 1Gi}}}
  sidecarSpecs:
  - {name: s, computeResources: {requests: {cpu: 50m}}}
  taskSpec:
    stepTemplate: {computeResources: {requests: {cpu: 100m, memory: 64Mi}}}
    sidecars: [{name: s, image: busybox:1, command: [serve], computeResources: {requests: {memory: 32Mi}}}]
    steps:
    - {name: a, image: busybox:1, script: x}
    - {name: b, image: busybox:1, script: x, computeResources: {requests: {memory: 128Mi}}}
