# The smallest default of several LimitRanges is shared.
apiVersion: v1
kind: LimitRange
metadata: {name: limits}
spec:
  limits:
  - type: Container
    defaultRequest: {cpu: 80m, memory: 100Mi}
---
apiVersion: v1
kind: LimitRange
metadata: {name: more}
spec:
  limits:
  - type: Container
    defaultRequest: {cpu: 40m, memory: 200Mi}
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
    - {name: b, image: busybox, script: echo $CPU $MEMORY}
