# Task-level requests are divided, and the LimitRange fills in the rest.
apiVersion: v1
kind: LimitRange
metadata: {name: limits}
spec:
  limits:
  - type: Container
    defaultRequest: {cpu: 80m, memory: 100Mi}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  computeResources:
    requests: {cpu: 51m}
    limits: {memory: 256Mi}
  taskSpec:
    stepTemplate:
      env:
      - name: CPU
        valueFrom:
          resourceFieldRef: {resource: requests.cpu, divisor: 1m}
      - name: MEMORY
        valueFrom:
          resourceFieldRef: {resource: requests.memory, divisor: 1Ki}
    steps:
    - {name: a, image: busybox, script: echo $CPU $MEMORY}
    - name: b
      computeResources:
        requests: {cpu: 10m}
      image: busybox
      script: echo $CPU $MEMORY
