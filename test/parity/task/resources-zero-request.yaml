# A zero or missing request gets a share of the default.
apiVersion: v1
kind: LimitRange
metadata: {name: limits}
spec:
  limits:
  - type: Container
    defaultRequest: {cpu: 50m, memory: 100Mi}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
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
    - name: a
      computeResources:
        requests: {cpu: '0'}
      image: busybox
      script: echo $CPU $MEMORY
    - name: b
      computeResources:
        requests: {memory: 70Mi}
      image: busybox
      script: echo $CPU $MEMORY
