apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: resources-of-the-whole-task-}
spec:
  computeResources: {requests: {cpu: 30m, memory: 30Mi}, limits: {memory: 64Mi}}
  taskSpec:
    steps:
    - {name: a, image: busybox, script: "true"}
    - {name: b, image: busybox, script: "true", computeResources: {requests: {cpu: "1000"}}}
    - {name: c, image: busybox, script: "true"}
