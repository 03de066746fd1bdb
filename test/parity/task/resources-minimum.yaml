# A step's share of the default request is raised to the minimum.
apiVersion: v1
kind: LimitRange
metadata: {name: limits}
spec:
  limits:
  - type: Container
    defaultRequest: {cpu: 50m, memory: 101Mi}
    min: {cpu: 30m}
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
    - {name: a, image: busybox, script: echo $CPU $MEMORY}
    - name: b
      computeResources:
        limits: {cpu: 500m, memory: 200Mi}
      image: busybox
      script: echo $CPU $MEMORY
